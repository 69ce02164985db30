using System.Collections.Immutable;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine.Prepared;

/// <summary>Decides which writes, reads and expirations must wait for the keys that prepared parts have locked.</summary>
internal sealed class PreparedLocks(RecordTable records, PartTable parts)
{
    /// <summary>
    /// Whether a transaction needs a key that a prepared part has locked. If so, it has no effect and must be retried after the lock is released.
    /// </summary>
    public bool IsBlocked(Transaction transaction) => !parts.Locks.IsEmpty && (parts.Locks.Blocks(transaction) || EndsLockedRecords(transaction));

    /// <summary>Whether a prepared part writes the key, so that the stored record may already be stale.</summary>
    public bool IsBeingChanged(StoreKey key) =>
        !parts.Locks.IsEmpty && (key.Namespace == NamespaceId.Contents ? IsBeingChanged(KeyRange.Of(key)) : parts.Locks.IsWritten(VersionKeys.NameOf(key)));

    /// <inheritdoc cref="IsBeingChanged(StoreKey)"/>
    public bool IsBeingChanged(KeyRange range) =>
        !parts.Locks.IsEmpty && (range.Namespace == NamespaceId.Contents ? !FindChanges(range).IsEmpty : parts.Locks.AreWritten(VersionKeys.NamesOf(range)));

    /// <summary>Returns the prepared parts that change a key in a range, directly or through the trash entries that they will cause.</summary>
    public ImmutableArray<PartId> FindChanges(KeyRange range) =>
        [.. parts.Prepared
            .Where(prepared => prepared.Part.Transaction.AllOperations.Any(operation => !operation.IsRead
                && (KeyLocks.Overlap(VersionKeys.NamesOf(range), operation.Keys)
                || (range.Namespace.BelongsToFiles && records.Reader.TryGet(operation.Key, out var ended)
                    && range.Contains(TrashRule.KeyOf(ended, operation))))))
            .Select(static prepared => prepared.Part.Id)];

    /// <summary>Returns the prepared parts whose locks block a transaction.</summary>
    public ImmutableArray<PartId> FindChanges(Transaction transaction) => [.. parts.Prepared.Where(prepared =>
    {
        var locks = new KeyLocks();
        locks.Add(prepared.Part.Transaction);
        return locks.Blocks(transaction);
    }).Select(static prepared => prepared.Part.Id)];

    /// <summary>Whether a transaction uses a record that is overdue, and that only existing locks keep from expiring.</summary>
    /// <remarks>Such a record takes no new locks, because a steady stream of them would keep it alive forever.</remarks>
    public bool UsesOverdueRecord(Transaction transaction, WallTime now) =>
        !parts.Locks.IsEmpty && records.NextExpiry <= now && UsesLockedRecordDueBy(transaction, now);

    /// <summary>The earliest expiry of a record that no prepared part depends on; null if there is none.</summary>
    public WallTime? FindNextExpiry() => parts.Locks.IsEmpty ? records.NextExpiry : records.FindNext(record => !IsKept(record))?.ExpiresAt;

    /// <summary>Gets the record with the earliest expiry that no prepared part depends on, if it is due.</summary>
    public bool TryGetDue(WallTime now, out PackedRecord due)
    {
        if (parts.Locks.IsEmpty)
        {
            return records.TryGetDue(now, out due);
        }

        due = records.FindNext(record => !IsKept(record)) is { } next && next.ExpiresAt <= now ? records.Complete(next) : default;
        return due.IsValid;
    }

    /// <summary>Returns the keys of the records that are due at a time and that no prepared part depends on, in the order of their removal.</summary>
    public IEnumerable<StoreKey> ListDue(WallTime time) => records.ListByExpiry().TakeWhile(record => record.ExpiresAt <= time)
        .Where(record => parts.Locks.IsEmpty || !IsKept(record)).Select(static record => new StoreKey(record.Namespace, record.Key));

    private bool UsesLockedRecordDueBy(Transaction transaction, WallTime time) =>
        transaction.Guards.Select(static guard => guard.Key).Concat(transaction.AllOperations.Select(static operation => operation.Key))
            .Any(key => parts.Locks.IsLocked(key) && records.Reader.TryGet(key, out var record) && record.ExpiresAt <= time);

    private bool EndsLockedRecords(Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (operation.IsDeletion && EndsLockedRecords(operation.Key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a record must not expire yet, because a prepared part depends on it.</summary>
    private bool IsKept(PackedRecord record)
    {
        var key = new StoreKey(record.Namespace, record.Key);
        return parts.Locks.IsLocked(key) || EndsLockedRecords(key);
    }

    /// <summary>Whether removing this system record would end a lease that owns a locked record. The records of a lease are removed together.</summary>
    private bool EndsLockedRecords(StoreKey key) =>
        key.Namespace == NamespaceId.System
            && ((LeaseId.TryRead(key, out var lease, out var rest) && rest.IsEmpty) || LeaseReference.TryRead(key.Bytes.Span, out lease))
        && records.OwnedBy(lease.Owner).Any(record => parts.Locks.IsLocked(new StoreKey(record.Namespace, record.Key)));
}
