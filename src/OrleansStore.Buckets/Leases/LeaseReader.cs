using System.Collections.Immutable;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Leases;

/// <summary>Reads the leases that a bucket owns or refers to, and checks writes against their limits.</summary>
/// <param name="records">The records of the bucket.</param>
/// <param name="countFactor">Returns the factor by which the bucket's present policy raises the limits.</param>
internal sealed class LeaseReader(RecordTable records, Func<int> countFactor)
{
    // The key prefix of lease records.
    private static readonly StoreKey AllLeases = new(NamespaceId.System, "E{"u8.ToArray());

    /// <summary>Returns the leases that this bucket owns. Enumerate them before the next command.</summary>
    public IEnumerable<PackedLease> ReadOwned() =>
        records.Reader.Range(AllLeases).Where(static record => LeaseId.IsLease(new StoreKey(record.Namespace, record.Key)))
            .Select(static record => new PackedLease(record));

    /// <summary>Describes a lease and its records in this bucket. Returns null if the bucket does not know the lease.</summary>
    public StoreRecord? Describe(LeaseId lease, TimeSpan? remaining)
    {
        if (!TryGetLease(lease, out var record))
        {
            return null;
        }

        var timeToLive = record.ValueBytes > 0 ? LeaseState.TimeToLiveOf(record.Value.Span) : TimeSpan.Zero;
        var bytes = 0;
        ImmutableArray<StoreKey> keys = [.. records.OwnedBy(lease.Owner)
            .TakeWhile(owned => (bytes += owned.Key.Length) <= LeaseState.MaxKeyBytes)
            .Select(static owned => new StoreKey(owned.Namespace, owned.Key))];
        return new LeaseState(timeToLive, records.CountOwnedBy(lease.Owner), keys) { Remaining = remaining }.InPlaceOf(record.ToRecord());
    }

    /// <summary>Returns the reason the lease-related steps cannot be performed, or null if they can.</summary>
    public WriteStatus? FindObstacle(ImmutableArray<Operation> operations)
    {
        // The records that describe a local lease are put together with it.
        RecordOwner? granted = null;
        foreach (var operation in operations)
        {
            if (operation.Kind != OperationKind.Put)
            {
                continue;
            }

            if (operation.Owner is { Kind: RecordOwnerKind.Lease } owner)
            {
                if (owner != granted && FindAttachObstacle(new LeaseId(owner.Id), operation.Key) is { } obstacle)
                {
                    return obstacle;
                }
            }
            else if (LeaseId.TryRead(operation.Key, out var lease, out var rest) && rest.IsEmpty)
            {
                if (FindGrantObstacle(operation) is { } obstacle)
                {
                    return obstacle;
                }

                granted = LocalLease.Read(operation.Value.Span) is null ? granted : lease.Owner;
            }
            else if (records.Own.OutboxMessages >= countFactor() * StoreLimits.MaxErrands && LeaseId.IsBucket(operation.Key, out _, out _))
            {
                return WriteStatus.Throttled;
            }
        }

        return null;
    }

    /// <summary>Returns the reason a key cannot be attached to a lease, or null if it can.</summary>
    public WriteStatus? FindAttachObstacle(LeaseId lease, StoreKey key)
    {
        if (!TryGetLease(lease, out var record))
        {
            return WriteStatus.LeaseEnded;
        }

        var limit = LocalLease.Read(record.Value.Span) is null ? countFactor() * StoreLimits.MaxLeaseRecords : LocalLease.MaxRecords;
        return records.CountOwnedBy(lease.Owner) >= limit && !(records.Reader.TryGet(key, out var present) && present.Owner == lease.Owner)
            ? WriteStatus.LeaseLimit
            : null;
    }

    /// <summary>Returns the reason the record of a lease cannot be put, or null if it can.</summary>
    private WriteStatus? FindGrantObstacle(Operation put) =>
        records.Own.Leases >= (LocalLease.Read(put.Value.Span) is null ? countFactor() * StoreLimits.MaxLeases : LocalLease.MaxLeases)
        && !records.Reader.TryGet(put.Key, out _)
            ? WriteStatus.LeaseLimit
            : null;

    // Finds the lease itself, or the reference that its owning bucket created here.
    private bool TryGetLease(LeaseId lease, out PackedRecord record) =>
        records.Reader.TryGet(lease.Key, out record) || (records.Reader.TryGet(LeaseReference.KeyOf(lease), out record) && record.ExpiresAt is null);
}
