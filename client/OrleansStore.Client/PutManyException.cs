using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>A put of a batch was refused or not sent, or its outcome is unknown. The other puts may have been applied.</summary>
/// <remarks>
/// The code is <see cref="ErrorCode.OutcomeUnknown"/> if any outcome is unknown, and otherwise that of the first put that failed. The inner exception is the
/// error of that put.
/// </remarks>
public sealed class PutManyException : StoreException
{
    private PutManyException(ImmutableArray<PutResult> results, PutResult first, StoreException error)
        : base(
            error.Code,
            $"{results.Count(static result => result.Outcome is WriteOutcome.Applied)} of {results.Length} puts are known to be applied. "
            + $"Put {results.IndexOf(first)} for key '{first.Key}' is not: {error.Message}",
            error.IsTransient,
            error) => Results = results;

    /// <summary>One result for each put, in their order.</summary>
    public ImmutableArray<PutResult> Results { get; }

    /// <summary>Returns the outcomes of a batch, or throws if a put has none.</summary>
    internal static ImmutableArray<WriteOutcome> OutcomesOf(ImmutableArray<PutResult> results)
    {
        // Only the code of an unknown outcome tells the caller not to repeat the puts.
        var first = results.FirstOrDefault(static result => result.Error is OutcomeUnknownException)
            ?? results.FirstOrDefault(static result => result.Error is not null);
        return first is null ? [.. results.Select(static result => result.Outcome!)] : throw new PutManyException(results, first, first.Error!);
    }
}
