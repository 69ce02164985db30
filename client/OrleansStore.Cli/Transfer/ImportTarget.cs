using System.Collections.Concurrent;
using System.Collections.Immutable;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>A keyspace that an import writes to. Safe for concurrent use.</summary>
/// <param name="store">The keyspace.</param>
/// <param name="space">The namespace that <paramref name="store"/> adds to the keys; null for none.</param>
/// <param name="hasDefaultTimeToLive">Whether a record that is written without an expiry would get one.</param>
/// <param name="onlyIfAbsent">Whether existing records are left alone.</param>
/// <param name="time">The clock.</param>
internal sealed class ImportTarget(IStore store, StoreNamespace? space, bool hasDefaultTimeToLive, bool onlyIfAbsent, TimeProvider time)
{
    private readonly ConcurrentDictionary<LeaseId, bool> _endedLeases = new();
    private readonly PutManyOptions _options = new() { OnlyIfAbsent = onlyIfAbsent };

    /// <summary>Chooses the worker for a key. Each worker gets a range of buckets, so that its batches need few log entries.</summary>
    public int WorkerOf(StoreKey key, int workers) =>
        (int)Math.BigMul(KeyPlacement.Hash(NamespaceId.Default, space is null ? key.Bytes.Span : space.Join(key.Bytes.Span)), (ulong)workers, out _);

    /// <summary>Returns why a record must not be written; null if it must.</summary>
    public ImportOutcome? FindObstacle(TransferRecord record) =>
        // Writing an expired record would delete a newer record under the same key.
        record.ExpiresAt?.UnixMilliseconds <= time.GetUtcNow().ToUnixTimeMilliseconds() ? ImportOutcome.Expired
        : record.Lease is { } lease && _endedLeases.ContainsKey(lease) ? ImportOutcome.LeaseEnded
        : null;

    /// <summary>Returns the put of a record, with its expiry, lease and flags.</summary>
    /// <exception cref="ArgumentException">The record exceeds a limit.</exception>
    public Operation PutOf(TransferRecord record)
    {
        // A key that is too long for the namespace would fail its whole batch.
        _ = space?.Qualify(record.Key);
        var expiry = record.ExpiresAt is { } end ? Expiry.At(end) : hasDefaultTimeToLive && record.Lease is null ? Expiry.Permanent : Expiry.Never;
        return Operation.Put(record.Key, record.Value, record.ContentType, expiry, record.Lease?.Owner, record.Flags);
    }

    public ValueTask<ImmutableArray<PutResult>> WriteAsync(IEnumerable<Operation> puts, CancellationToken cancellationToken) =>
        store.PutManyAsync(puts, _options, cancellationToken);

    /// <summary>Interprets the result of a record's put.</summary>
    /// <exception cref="StoreException">The put failed, or its outcome is unknown.</exception>
    public ImportOutcome OutcomeOf(TransferRecord record, PutResult result)
    {
        if (result.Error is { Code: ErrorCode.LeaseEnded } && record.Lease is { } lease)
        {
            _endedLeases[lease] = true;
            return ImportOutcome.LeaseEnded;
        }

        if (result.Outcome is WriteOutcome.PreconditionFailed)
        {
            return ImportOutcome.Existing;
        }

        result.ThrowIfNotApplied();
        return ImportOutcome.Written;
    }
}
