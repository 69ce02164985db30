using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace OrleansStore.Documents;

/// <summary>A put that is under way. Await it once for the revision of the document, or return it as a <see cref="ValueTask"/>.</summary>
/// <remarks>A <see cref="ValueTask{TResult}"/> would not convert, so it could not be the body of <c>Parallel.ForEachAsync</c>.</remarks>
[SuppressMessage("Performance", "CA1815", Justification = "It is awaited, and never compared.")]
[SuppressMessage("Usage", "CA2225", Justification = "AsTask and await are the alternatives to the conversions.")]
public readonly struct DocumentPut
{
    private readonly ValueTask<Revision> _put;

    internal DocumentPut(ValueTask<Revision> put) => _put = put;

    /// <summary>Returns the put without its revision.</summary>
    public static implicit operator ValueTask(DocumentPut put) => new(put.AsTask());

    /// <summary>Returns the put with its revision.</summary>
    public static implicit operator ValueTask<Revision>(DocumentPut put) => put._put;

    /// <inheritdoc cref="ValueTask{TResult}.AsTask"/>
    public Task<Revision> AsTask() => _put.AsTask();

    /// <inheritdoc cref="ValueTask{TResult}.GetAwaiter"/>
    public ValueTaskAwaiter<Revision> GetAwaiter() => _put.GetAwaiter();

    /// <inheritdoc cref="ValueTask{TResult}.ConfigureAwait"/>
    public ConfiguredValueTaskAwaitable<Revision> ConfigureAwait(bool continueOnCapturedContext) => _put.ConfigureAwait(continueOnCapturedContext);
}
