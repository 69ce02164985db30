using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace OrleansStore.Client.Transactions;

/// <summary>Performs the reads of one round. Safe for concurrent use.</summary>
/// <remarks>The first round accepts the records of the nearest replica, because its end validates them. All other reads are linearizable.</remarks>
/// <param name="store">The store.</param>
/// <param name="deadline">The deadline of all rounds.</param>
/// <param name="seen">The position that the reads advance, or null.</param>
/// <param name="cancellationToken">The cancellation token of the whole transaction.</param>
internal sealed class RoundReader(IStore store, RoundsDeadline deadline, StorePosition? seen, CancellationToken cancellationToken)
{
    // The keys of the store's own keyspace that this round has asked for.
    private readonly ConcurrentDictionary<RoundKey, bool> _requested = new();

    // The reads that were started before the round. Null in the first round.
    private ConcurrentDictionary<RoundKey, Task<StoreItem?>>? _prefetched;

    /// <summary>Whether a record that the round has read may have been outdated before the transaction began.</summary>
    public bool MayBeStale => _prefetched is null && !_requested.IsEmpty;

    /// <summary>Creates the reader of the next round. That probably needs the same records, so they are all requested at once.</summary>
    public RoundReader Next() => new(store, deadline, seen, cancellationToken)
    {
        _prefetched = new(_requested.Count > 1 ? _requested.Keys.ToDictionary(static key => key, Prefetch) : []),
    };

    public async Task<StoreItem?> GetAsync(RoundKey key)
    {
        if (key.Keyspace is not null)
        {
            return (await PerformAsync(Operation.Get(key.Key).In(key.Keyspace)).ConfigureAwait(false)).Items.FirstOrDefault();
        }

        _requested[key] = true;
        var read = _prefetched is null ? ReadAsync(key.Key, prefersNearby: true)
            : _prefetched.TryRemove(key, out var started) ? started
            : ReadAsync(key.Key);
        return await read.ConfigureAwait(false);
    }

    public async Task<StoreItem?> ReadAsync(StoreKey key, bool prefersNearby = false)
    {
        var options = new ReadOptions { Consistency = ReadConsistency.Linearizable, Timeout = deadline.Remaining(), Seen = seen };
        return await store.GetAsync(key, options with { PrefersNearby = prefersNearby }, cancellationToken).ConfigureAwait(false);
    }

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

    private Task<StoreItem?> Prefetch(RoundKey key)
    {
        // A failure matters only if the round asks for the record, and is thrown then.
        var read = ReadAsync(key.Key);
        _ = read.ContinueWith(static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Current);
        return read;
    }

    private async Task<StepOutcome> PerformAsync(Operation read)
    {
        try
        {
            var options = new WriteOptions { Timeout = deadline.Remaining(), Seen = seen };
            return await store.CommitAsync(Transaction.Of(read), options, cancellationToken).ConfigureAwait(false)
                is WriteOutcome.Applied { Results: [{ IsCompacted: false } result] } ? result : throw TimedOut(cause: null);
        }
        catch (OutcomeUnknownException unknown)
        {
            // An unknown outcome of this read must not be mistaken for an unknown outcome of the transaction.
            throw TimedOut(unknown.InnerException);
        }

        StoreException TimedOut(Exception? cause) =>
            new(ErrorCode.Unavailable, $"The read of {read.Key} timed out. Nothing was written.", isTransient: true, cause);
    }
}
