using OrleansStore.Buckets.History;

namespace OrleansStore.Buckets.Ordered;

/// <summary>The parts of a bucket's state that the steps of an ordered transaction consult besides the records.</summary>
internal interface IOrderedBucket
{
    /// <summary>The revision below which reads of the past fail.</summary>
    Revision CompactionMark { get; }

    /// <summary>Returns the reason a key cannot be attached to a lease, or null if it can.</summary>
    WriteStatus? FindAttachObstacle(LeaseId lease, StoreKey key);

    /// <summary>Returns the expiry of a put, with the default time to live of the keyspace applied.</summary>
    Expiry ExpiryOf(Operation put);

    /// <summary>Returns a view in which a range is as it was at a revision, or null if the history no longer covers that revision.</summary>
    RecordsAsOf? ReadPast(Revision revision, KeyRange range);
}
