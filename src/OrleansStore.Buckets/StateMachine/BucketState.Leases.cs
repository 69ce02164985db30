using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Leases: records that are deleted together with a lease record, which may be in another bucket.</content>
public sealed partial class BucketState
{
    // The key prefix of lease records.
    private static readonly StoreKey AllLeases = new(NamespaceId.System, "E{"u8.ToArray());

    /// <summary>The number of leases that this bucket owns.</summary>
    public int LeaseCount => _records.Own.Leases;

    /// <summary>Whether the bucket has locks, leases, outbox messages, prepared parts or blocks of files, which only an awake leader can look after.</summary>
    internal bool NeedsLeader => _records.Own is { Locks: > 0 } or { OutboxMessages: > 0 } or { OpenLeases: > 0 } || _parts.Prepared.Count > 0 || NeedsKeeper;

    /// <summary>Whether the bucket has block records, trash entries or leftovers.</summary>
    internal bool NeedsKeeper => _records.Files.Kept > 0;

    /// <summary>Returns the leases that this bucket owns. Enumerate them before the next command.</summary>
    internal IEnumerable<PackedLease> ReadLeases() =>
        Records.Range(AllLeases).Where(static record => LeaseId.IsLease(new StoreKey(record.Namespace, record.Key)))
            .Select(static record => new PackedLease(record));

    /// <summary>Describes a lease and its records in this bucket. Returns null if the bucket does not know the lease.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="remaining">The remaining time to live, which only a leader knows, or null if unknown.</param>
    public StoreRecord? DescribeLease(LeaseId lease, TimeSpan? remaining = null)
    {
        if (!TryGetLease(lease, out var record))
        {
            return null;
        }

        var timeToLive = record.ValueBytes > 0 ? LeaseState.TimeToLiveOf(record.Value.Span) : TimeSpan.Zero;
        var bytes = 0;
        ImmutableArray<StoreKey> keys = [.. _records.Owned.Of(lease.Owner)
            .TakeWhile(owned => (bytes += owned.Key.Length) <= LeaseState.MaxKeyBytes)
            .Select(static owned => new StoreKey(owned.Namespace, owned.Key))];
        return new LeaseState(timeToLive, _records.Owned.CountOf(lease.Owner), keys) { Remaining = remaining }.InPlaceOf(record.ToRecord());
    }

    // Finds the lease itself, or the reference that its owning bucket created here.
    private bool TryGetLease(LeaseId lease, out PackedRecord record) =>
        Records.TryGet(lease.Key, out record) || Records.TryGet(LeaseReference.KeyOf(lease), out record);

    /// <summary>Returns the reason the lease-related steps cannot be performed, or null if they can.</summary>
    private WriteStatus? FindLeaseObstacle(Transaction transaction, ImmutableArray<Operation> operations)
    {
        if (!transaction.UsesLeases || FeatureLevel < FeatureLevels.Coordination)
        {
            return null;
        }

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
            else if (ErrandCount >= StoreLimits.MaxErrands && LeaseId.IsBucket(operation.Key, out _, out _))
            {
                return WriteStatus.Throttled;
            }
        }

        return null;
    }

    /// <summary>Returns the reason a key cannot be attached to a lease, or null if it can.</summary>
    private WriteStatus? FindAttachObstacle(LeaseId lease, StoreKey key)
    {
        if (!TryGetLease(lease, out var record))
        {
            return WriteStatus.LeaseEnded;
        }

        var limit = LocalLease.Read(record.Value.Span) is null ? StoreLimits.MaxLeaseRecords : LocalLease.MaxRecords;
        return _records.Owned.CountOf(lease.Owner) >= limit && !(Records.TryGet(key, out var present) && present.Owner == lease.Owner)
            ? WriteStatus.LeaseLimit
            : null;
    }

    /// <summary>Returns the reason the record of a lease cannot be put, or null if it can.</summary>
    private WriteStatus? FindGrantObstacle(Operation put) =>
        LeaseCount >= (LocalLease.Read(put.Value.Span) is null ? StoreLimits.MaxLeases : LocalLease.MaxLeases) && !Records.TryGet(put.Key, out _)
            ? WriteStatus.LeaseLimit
            : null;

    /// <summary>Removes a record that is due. The end of a local lease shares its revision with no other change, so no key has two events in it.</summary>
    private void Expire(PackedRecord due)
    {
        if (due.Namespace == NamespaceId.System && LocalLease.Read(due.Value.Span) is not null && LeaseId.IsLease(new StoreKey(due.Namespace, due.Key)))
        {
            CloseRevision();
            RemoveRecord(due, ChangeKind.Expired);
            CloseRevision();
        }
        else
        {
            RemoveRecord(due, ChangeKind.Expired);
        }
    }

    /// <summary>
    /// Sends a lease reference to a bucket that the owning bucket has just registered. A bucket that was already registered has the reference or will get it
    /// from a pending message, unless it was restored to an earlier state.
    /// </summary>
    private void FollowPut(StoreKey key, bool replaces)
    {
        if (key.Namespace == NamespaceId.System && LeaseId.IsBucket(key, out var lease, out var bucket) && !(replaces && OutboxMessagesFor(bucket).Any()))
        {
            Send(bucket, Operation.Put(LeaseReference.KeyOf(lease), default));
        }
    }

    /// <summary>Removes the dependents of a system record: the records of a lease, here and in other buckets, or the checkpoint of a lock.</summary>
    private void FollowRemoval(PackedRecord removed)
    {
        if (removed.Namespace != NamespaceId.System)
        {
            return;
        }

        var key = new StoreKey(removed.Namespace, removed.Key);
        if (removed.IsLockEntry)
        {
            DeleteRecord(LockCheckpoint.KeyOf(key));
        }
        else if (LeaseReference.TryRead(key.Bytes.Span, out var lease))
        {
            EndOwned(lease, terms: null);
        }
        else if (LeaseId.TryRead(key, out lease, out var rest) && rest.IsEmpty)
        {
            EndOwned(lease, LocalLease.Read(removed.Value.Span));
            foreach (var note in Records.Range(lease.BucketsPrefix).ToArray())
            {
                RemoveRecord(note, ChangeKind.Expired);
                _ = LeaseId.IsBucket(new StoreKey(note.Namespace, note.Key), out _, out var bucket);
                Send(bucket, Operation.Delete(LeaseReference.KeyOf(lease)));
            }
        }
    }

    /// <summary>Deletes or releases the records of a lease that has ended.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="terms">Its terms if it is a local lease.</param>
    private void EndOwned(LeaseId lease, LocalLease? terms)
    {
        foreach (var record in _records.Owned.Of(lease.Owner).ToArray())
        {
            var isDefault = record.Namespace == NamespaceId.Default;
            if (isDefault && terms is { End: LeaseEnd.Release })
            {
                var released = record.WithoutOwner(BeginChange());
                _records.Put(released);
                AddEvent(ChangeKind.Put, released, record);
            }
            else
            {
                RemoveRecord(record, ChangeKind.Expired);
            }

            if (isDefault && terms is { LockDelay: { Ticks: > 0 } delay })
            {
                PutRecord(Operation.Put(LockDelay.KeyOf(new StoreKey(record.Namespace, record.Key)), default, expiry: Expiry.After(delay)));
            }
        }
    }
}
