using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>The parts of a bucket's state that the steps of a plan consult besides the records.</summary>
internal interface IEvaluatedBucket
{
    /// <summary>The revision below which reads of the past fail.</summary>
    Revision CompactionMark { get; }

    /// <summary>The most bytes of values that the puts of one plan may take over from previous records, and so bring into memory.</summary>
    long MaxKeptBytes { get; }

    /// <summary>Returns the reason a key cannot be attached to a lease, or null if it can.</summary>
    WriteStatus? FindAttachObstacle(LeaseId lease, StoreKey key);

    /// <summary>Returns the expiry of a put, with the default time to live of the keyspace applied.</summary>
    Expiry ExpiryOf(Operation put);

    /// <summary>Returns the expiry with which a put keeps that of a record.</summary>
    Expiry KeepExpiry(PackedRecord record);

    /// <summary>Whether a deletion by prefix passes over a record.</summary>
    bool Stays(PackedRecord record);

    /// <summary>Returns the work on indexes that the removal of a record causes, which limits a page of a deletion by prefix.</summary>
    long WorkOfRemoval(PackedRecord record);

    /// <summary>Whether a request for a lock would be granted at once.</summary>
    bool IsLockFree(Operation request);

    /// <summary>Returns a view in which a range is as it was at a revision, or null if the history no longer covers that revision.</summary>
    RecordsAsOf? ReadPast(Revision revision, KeyRange range);
}
