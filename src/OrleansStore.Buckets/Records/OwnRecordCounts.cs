using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Locks;

namespace OrleansStore.Buckets.Records;

/// <summary>How many of the store's own records there are that something depends on.</summary>
internal struct OwnRecordCounts
{
    /// <summary>All records of the system namespace.</summary>
    public int Records { get; private set; }

    /// <summary>The packed size of all records of the system namespace.</summary>
    public long Bytes { get; private set; }

    /// <summary>Places in lines for locks.</summary>
    public int Locks { get; private set; }

    /// <summary>Errands for other buckets.</summary>
    public int Errands { get; private set; }

    /// <summary>Leases whose home is this bucket.</summary>
    public int Leases { get; private set; }

    /// <summary>Those of them whose end is not written down.</summary>
    public int OpenLeases { get; private set; }

    /// <summary>Counts a record that came, or was removed.</summary>
    /// <param name="record">The record.</param>
    /// <param name="change">1 or -1.</param>
    public void Count(PackedRecord record, int change)
    {
        if (record.Namespace != NamespaceId.System)
        {
            return;
        }

        Records += change;
        Bytes += change * record.Item.Length;
        if (LockRecords.IsLock(record))
        {
            Locks += change;
        }
        else if (ErrandKeys.IsErrand(record.Key.Span))
        {
            Errands += change;
        }
        else if (LeaseId.IsLease(new StoreKey(record.Namespace, record.Key)))
        {
            Leases += change;
            OpenLeases += record.ExpiresAt is null ? change : 0;
        }
    }
}
