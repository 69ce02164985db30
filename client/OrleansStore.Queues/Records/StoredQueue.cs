using System.Collections.Immutable;
using OrleansStore.Client;

namespace OrleansStore.Queues.Records;

/// <summary>A queue in one view of a store. Safe for concurrent use.</summary>
internal sealed record StoredQueue(IStore Store, QueueKeys Keys, TimeProvider Clock)
{
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Reads a job from the nearest replica if that has it.</summary>
    public async ValueTask<StoreItem?> ReadAsync(StoreKey key, CancellationToken cancellationToken) =>
        await Store.GetAsync(key, ReadOptions.Eventual, cancellationToken).ConfigureAwait(false)
        ?? await Store.GetAsync(key, cancellationToken).ConfigureAwait(false);

    /// <summary>Deletes a job's key together with other writes. Returns false if the key is gone; then nothing is written.</summary>
    /// <param name="key">The key.</param>
    /// <param name="writes">The other writes.</param>
    /// <param name="retries">Whether to repeat the move if the store is unavailable. An unknown outcome is always settled.</param>
    /// <param name="giveUp">Ends the repetitions, but no request.</param>
    /// <exception cref="StoreException">The move was refused, or the store stayed unavailable.</exception>
    public async Task<bool> TryMoveAsync(StoreKey key, ImmutableArray<Operation> writes, bool retries, CancellationToken giveUp)
    {
        var move = new Transaction([Guard.Exists(key)], [Operation.Delete(key), .. writes], StoreLimits.MaxValueBytes);
        RequestId? unsettled = null;
        while (true)
        {
            try
            {
                if (unsettled is not { } id)
                {
                    return await Store.CommitAsync(move, new WriteOptions { OmitRevision = true }, CancellationToken.None).ConfigureAwait(false)
                        is WriteOutcome.Applied;
                }

                var settled = await Store.GetOutcomeAsync(key, id, options: null, CancellationToken.None).ConfigureAwait(false);
                if (settled.Status != OutcomeStatus.NeverApplied)
                {
                    return settled.Status == OutcomeStatus.Applied || (settled.Status == OutcomeStatus.Expired && writes is [var put, ..]
                        && await Store.GetAsync(put.Key, CancellationToken.None).ConfigureAwait(false) is not null);
                }

                unsettled = null;
                throw new StoreException(ErrorCode.Unavailable, "The store did not answer in time, and the job has not moved.", isTransient: true);
            }
            catch (OutcomeUnknownException unknown)
            {
                unsettled = unknown.RequestId;
            }
            catch (StoreException error) when (error.IsTransient && (retries || unsettled is not null) && !giveUp.IsCancellationRequested)
            {
                await Task.Delay(RetryDelay, Clock, giveUp).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public async ValueTask<QueueStatistics> GetStatisticsAsync(CancellationToken cancellationToken)
    {
        var counts = await Task.WhenAll(new[] { Keys.Waiting, Keys.Running, Keys.Dead }.Select(prefix => Store.CountAsync(prefix, cancellationToken).AsTask()))
            .ConfigureAwait(false);
        var age = TimeSpan.Zero;
        await foreach (var first in Store.ScanAsync(ScanOptions.OfPrefix(Keys.Waiting) with { Limit = 1, IncludeValues = false }, cancellationToken)
            .ConfigureAwait(false))
        {
            age = Clock.GetUtcNow() - QueueKeys.TimeOf(Keys.Waiting, first.Key);
        }

        return new QueueStatistics(counts[0].Count, counts[1].Count, counts[2].Count, age > TimeSpan.Zero ? age : TimeSpan.Zero);
    }
}
