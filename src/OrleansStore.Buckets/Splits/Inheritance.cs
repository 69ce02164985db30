using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Splits;

/// <summary>Decides which half of a split gets each record. A new kind of system record that is not placed by its hash must be listed here.</summary>
internal sealed class Inheritance
{
    private readonly HashRange _child;
    private readonly HashSet<StoreKey> _movedCheckpoints = [];

    public Inheritance(RecordReader records, HashRange child)
    {
        _child = child;
        for (var cursor = LockRecords.Begin(records); LockRecords.TryNext(ref cursor, out var entry);)
        {
            if (GoesToChild(entry))
            {
                _movedCheckpoints.Add(LockCheckpoint.KeyOf(new StoreKey(entry.Namespace, entry.Key)));
            }
        }
    }

    /// <summary>Whether both halves get a record, because it describes the bucket as a whole.</summary>
    public static bool IsCopied(PackedRecord record) => IndexKeys.IsInEveryBucket(record.Namespace, record.Key)
        || (record.Namespace == NamespaceId.System && new StoreKey(record.Namespace, record.Key) is var key
            && (key == SplitRecord.Key || key == BucketSurvey.SealKey || key == IndexWorkRecord.Key || RevisionAdvance.IsAdvance(key)
                || RestoreState.Of(record) is not null || CompactionMarkRecord.Read(record) is not null));

    public bool GoesToChild(PackedRecord record)
    {
        // Other buckets address the parent by its number, so it keeps their marks and references. Registrations hash like their lease.
        var key = record.Key.Span;
        return LockCheckpoint.IsCheckpoint(record) ? _movedCheckpoints.Contains(new StoreKey(record.Namespace, record.Key))
            : !(record.Namespace == NamespaceId.System && (OutboxKeys.IsMark(key) || LeaseReference.TryRead(key, out _)))
                && _child.Contains(record.Namespace, key);
    }
}
