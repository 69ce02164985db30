using System.Collections.Immutable;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Checks the conditions of many writes at once: <c>await store.PutManyAsync(puts, onlyIfAbsent).ThrowIfNotApplied()</c>.</summary>
public static class BatchOutcomeExtensions
{
    /// <summary>Returns the outcomes if all writes were applied, and throws if a condition failed.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>. The other writes may have been applied.</exception>
    public static ImmutableArray<WriteOutcome.Applied> ThrowIfNotApplied(this IEnumerable<WriteOutcome> outcomes)
    {
        var all = NotNull(outcomes).ToList();
        ImmutableArray<WriteOutcome.Applied> applied = [.. all.OfType<WriteOutcome.Applied>()];
        return all.OfType<WriteOutcome.PreconditionFailed>().FirstOrDefault() is not { } first ? applied : throw new StoreException(
            ErrorCode.PreconditionFailed,
            $"{applied.Length} of {all.Count} writes are applied. Write {all.FindIndex(static each => each is not WriteOutcome.Applied)} is not: "
            + first.ToException().Message);
    }

    /// <inheritdoc cref="ThrowIfNotApplied(IEnumerable{WriteOutcome})"/>
    public static async ValueTask<ImmutableArray<WriteOutcome.Applied>> ThrowIfNotApplied(this ValueTask<ImmutableArray<WriteOutcome>> puts) =>
        (await puts.ConfigureAwait(false)).ThrowIfNotApplied();

    /// <inheritdoc cref="ThrowIfNotApplied(IEnumerable{WriteOutcome})"/>
    public static async Task<ImmutableArray<WriteOutcome.Applied>> ThrowIfNotApplied(this Task<WriteOutcome[]> writes) =>
        (await NotNull(writes).ConfigureAwait(false)).ThrowIfNotApplied();
}
