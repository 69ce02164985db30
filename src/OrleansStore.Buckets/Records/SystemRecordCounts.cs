using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>Counts of a bucket's system records, in total and by kind.</summary>
internal struct SystemRecordCounts
{
    // The memory of a lock entry or a lease in the indexes and in the timers of the leader.
    private const int LockOverheadBytes = 256;

    /// <summary>All records of the system namespace.</summary>
    public int Records { get; private set; }

    /// <summary>The packed size of all records of the system namespace.</summary>
    public long Bytes { get; private set; }

    /// <summary>The records with an expiry.</summary>
    public int Expiring { get; private set; }

    /// <summary>The records with an owner.</summary>
    public int Owned { get; private set; }

    /// <summary>Entries in the wait queues of locks.</summary>
    public int Locks { get; private set; }

    /// <summary>An estimate of the memory of all lock entries and owned leases.</summary>
    public long LockBytes { get; private set; }

    /// <summary>Outbox messages for other buckets.</summary>
    public int OutboxMessages { get; private set; }

    /// <summary>Leases that this bucket owns.</summary>
    public int Leases { get; private set; }

    /// <summary>Owned leases that have no expiry in the log.</summary>
    public int OpenLeases { get; private set; }

    /// <summary>The records of <see cref="LockDelay"/>.</summary>
    public int LockDelays { get; private set; }

    /// <summary>The content of the record that describes the latest restore. Every request consults it, so it is kept decoded.</summary>
    public RestoreState Restore { get; private set; }

    /// <summary>The content of <see cref="CompactionMarkRecord"/>; <see cref="Revision.None"/> if there is no such record.</summary>
    public Revision CompactionMark { get; private set; }

    /// <summary>The hashes of the bucket since its last split. Before the first, it is the default range, which contains every key.</summary>
    public HashRange Range { get; private set; }

    /// <summary>The splits of the bucket; null before the first.</summary>
    public Lineage? Lineage { get; private set; }

    /// <summary>The number in the <see cref="IndexWorkRecord"/>; 0 if there is no such record.</summary>
    public ulong IndexWork { get; private set; }

    /// <summary>Counts a record that was added or removed.</summary>
    /// <param name="record">The record.</param>
    /// <param name="change">1 or -1.</param>
    public void Count(PackedRecord record, int change)
    {
        if (record.Namespace != NamespaceId.System)
        {
            return;
        }

        Records += change;
        Expiring += record.ExpiresAt is null ? 0 : change;
        Owned += record.Owner is null ? 0 : change;
        Bytes += change * record.Item.Length;
        if (record.IsLockEntry)
        {
            Locks += change;
            LockBytes += change * (record.Item.Length + LockOverheadBytes);
        }
        else if (OutboxKeys.IsMessage(record.Key.Span))
        {
            OutboxMessages += change;
        }
        else if (LeaseId.IsLease(new StoreKey(record.Namespace, record.Key)))
        {
            Leases += change;
            LockBytes += change * (record.Item.Length + LockOverheadBytes);
            OpenLeases += record.ExpiresAt is null ? change : 0;
        }
        else if (LockDelay.IsKey(new StoreKey(record.Namespace, record.Key)))
        {
            LockDelays += change;
        }
        else if (RestoreState.Of(record) is { } restore)
        {
            Restore = change > 0 ? restore : default;
        }
        else if (SplitRecord.Read(record) is { } range)
        {
            Range = change > 0 ? range : default;
            Lineage = change > 0 ? SplitRecord.ReadLineage(record) : null;
        }
        else if (CompactionMarkRecord.Read(record) is { } mark)
        {
            CompactionMark = change > 0 ? mark : default;
        }
        else if (IndexWorkRecord.Read(record) is { } work)
        {
            IndexWork = change > 0 ? work : 0;
        }
    }
}
