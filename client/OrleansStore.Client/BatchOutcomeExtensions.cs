using System.Collections.Immutable;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Checks many writes at once: <c>await store.PutManyAsync(puts).ThrowIfNotApplied()</c>.</summary>
public static class BatchOutcomeExtensions
{
    /// <summary>Returns the outcomes if all writes were applied, and throws otherwise.</summary>
    /// <exception cref="StoreException">
    /// The failure of the first write with an unknown outcome, or else of the first that failed. The other writes may have been applied.
    /// </exception>
    public static ImmutableArray<WriteOutcome.Applied> ThrowIfNotApplied(this IEnumerable<PutResult> results)
    {
        var all = NotNull(results).ToList();
        var failed = all.FindAll(static result => result.Outcome is not WriteOutcome.Applied);
        if (failed.Count == 0)
        {
            return [.. all.Select(static result => result.ThrowIfNotApplied())];
        }

        // Only the code of an unknown outcome tells the caller not to repeat the writes.
        var first = failed.Find(static result => result.Outcome is WriteOutcome.Unknown) ?? failed[0];
        var (error, key) = first.Error is { } refusal ? (refusal, $" for key '{first.Key}'") : (first.Outcome!.ToException(), "");
        throw new StoreException(
            error.Code, $"{all.Count - failed.Count} of {all.Count} writes are known to be applied. Write {all.IndexOf(first)}{key} is not: {error.Message}",
            error.IsTransient, error);
    }

    /// <inheritdoc cref="ThrowIfNotApplied(IEnumerable{PutResult})"/>
    public static ImmutableArray<WriteOutcome.Applied> ThrowIfNotApplied(this IEnumerable<WriteOutcome> outcomes) =>
        NotNull(outcomes).Select(static outcome => new PutResult(outcome)).ThrowIfNotApplied();

    /// <inheritdoc cref="ThrowIfNotApplied(IEnumerable{PutResult})"/>
    public static async ValueTask<ImmutableArray<WriteOutcome.Applied>> ThrowIfNotApplied(this ValueTask<ImmutableArray<PutResult>> puts) =>
        (await puts.ConfigureAwait(false)).ThrowIfNotApplied();

    /// <inheritdoc cref="ThrowIfNotApplied(IEnumerable{PutResult})"/>
    public static async Task<ImmutableArray<WriteOutcome.Applied>> ThrowIfNotApplied(this Task<WriteOutcome[]> writes) =>
        (await NotNull(writes).ConfigureAwait(false)).ThrowIfNotApplied();
}
