using System.Collections.Immutable;

namespace OrleansStore.Client.Transactions;

/// <summary>Performs the reads of rounds, all of them linearizable. Safe for concurrent use.</summary>
/// <param name="store">The store.</param>
/// <param name="deadline">The deadline of all rounds.</param>
/// <param name="seen">The position that the reads advance, or null.</param>
/// <param name="cancellationToken">The cancellation token of the whole transaction.</param>
internal sealed class RoundReader(IStore store, RoundsDeadline deadline, StorePosition? seen, CancellationToken cancellationToken)
{
    public IStore Store => store;

    // A session reads from a nearby replica by default, and a round that reads one key has no commit that would detect a stale record.
    public async Task<StoreItem?> GetAsync(RoundKey key) => key.Keyspace is null
        ? await store.GetAsync(
            key.Key, new ReadOptions { Consistency = ReadConsistency.Linearizable, Timeout = deadline.Remaining(), Seen = seen }, cancellationToken)
            .ConfigureAwait(false)
        : (await PerformAsync(Operation.Get(key.Key).In(key.Keyspace)).ConfigureAwait(false)).Items.FirstOrDefault();

    public Task<StoreFileInfo?> GetFileAsync(RoundKey name) => store.Files.GetInfoAsync(
        name.Key.GetText(), new ReadOptions { Consistency = ReadConsistency.Linearizable, Timeout = deadline.Remaining(), Seen = seen }, cancellationToken)
        .AsTask();

    public async Task<ImmutableArray<StoreItem>> ListAsync(RoundKey prefix)
    {
        var read = await PerformAsync(Operation.GetRange(prefix.Key, StoreLimits.MaxReadRecords).In(prefix.Keyspace)).ConfigureAwait(false);
        return read.HasMore
            ? throw new StoreException(
                ErrorCode.RangeTooLarge,
                $"A transaction lists at most {StoreLimits.MaxReadRecords} records and {StoreLimits.MaxReadBytes} bytes under one prefix, "
                + $"but {prefix.Key} has more. Nothing was written.")
            : read.Items;
    }

    private async Task<StepOutcome> PerformAsync(Operation read)
    {
        var outcome = await store.CommitAsync(Transaction.Of(read), new WriteOptions { Timeout = deadline.Remaining(), Seen = seen }, cancellationToken)
            .ConfigureAwait(false);

        // An unknown outcome of this read must not be mistaken for an unknown outcome of the transaction.
        return outcome is WriteOutcome.Applied { Results: [{ IsCompacted: false } result] }
            ? result
            : throw new StoreException(
                ErrorCode.Unavailable,
                $"The read of {read.Key} timed out. Nothing was written.",
                isTransient: true,
                (outcome as WriteOutcome.Unknown)?.Cause);
    }
}
