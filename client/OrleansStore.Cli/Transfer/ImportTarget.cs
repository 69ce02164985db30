using System.Collections.Concurrent;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>A keyspace that an import writes to. Safe for concurrent use.</summary>
/// <param name="store">The keyspace.</param>
/// <param name="hasDefaultTimeToLive">Whether a record that is written without an expiry would get one.</param>
/// <param name="onlyIfAbsent">Whether existing records are left alone.</param>
/// <param name="time">The clock.</param>
internal sealed class ImportTarget(IStore store, bool hasDefaultTimeToLive, bool onlyIfAbsent, TimeProvider time)
{
    private readonly ConcurrentDictionary<LeaseId, bool> _endedLeases = new();

    /// <summary>Writes a record with its expiry, lease and flags.</summary>
    public async ValueTask<ImportOutcome> WriteAsync(TransferRecord record, CancellationToken cancellationToken)
    {
        // Writing an expired record would delete a newer record under the same key.
        if (record.ExpiresAt?.UnixMilliseconds <= time.GetUtcNow().ToUnixTimeMilliseconds())
        {
            return ImportOutcome.Expired;
        }

        if (record.Lease is { } known && _endedLeases.ContainsKey(known))
        {
            return ImportOutcome.LeaseEnded;
        }

        var expiry = record.ExpiresAt is { } end ? Expiry.At(end) : hasDefaultTimeToLive && record.Lease is null ? Expiry.Permanent : Expiry.Never;
        var put = Operation.Put(record.Key, record.Value, record.ContentType, expiry, record.Lease?.Owner, record.Flags);
        var transaction = new Transaction(onlyIfAbsent ? [Guard.NotExists(record.Key)] : [], [put], StoreLimits.MaxValueBytes);
        try
        {
            var outcome = await store.CommitAsync(transaction, cancellationToken: cancellationToken);
            if (outcome is WriteOutcome.PreconditionFailed)
            {
                return ImportOutcome.Existing;
            }

            outcome.ThrowIfNotApplied();
            return ImportOutcome.Written;
        }
        catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded && record.Lease is { } lease)
        {
            _endedLeases[lease] = true;
            return ImportOutcome.LeaseEnded;
        }
    }
}
