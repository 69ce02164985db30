using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>The buckets as watches see them. Safe for concurrent use.</summary>
internal interface IWatchedBuckets
{
    /// <summary>The store id, which every token contains.</summary>
    StoreId StoreId { get; }

    /// <summary>The monotonic clock.</summary>
    MonotonicTime Now { get; }

    /// <summary>The wall clock.</summary>
    WallTime Wall { get; }

    /// <summary>The time provider for delays.</summary>
    TimeProvider Time { get; }

    /// <summary>The most watches at a time.</summary>
    int MaxWatches { get; }

    /// <summary>The most memory for one revision, and for the events that all watches are delivering.</summary>
    long MaxEventBytes { get; }

    /// <summary>Whether the keyspace of a bucket was deleted, or is being deleted.</summary>
    bool IsDeleted(BucketId bucket);

    /// <summary>Whether the replica that is read is in this process, so that no response can be lost.</summary>
    bool IsNear(BucketId bucket);

    /// <summary>Starts work that outlives its caller.</summary>
    void Run(Func<Task> work);

    /// <summary>Wakes a bucket that is behind.</summary>
    void Wake(BucketId bucket);

    /// <summary>Reads the history of a replica.</summary>
    ValueTask<HistoryAnswer> ReadAsync(BucketId bucket, HistoryRequest request, CancellationToken cancellationToken);

    /// <summary>Reads records of the same replica.</summary>
    /// <returns>Null if the records cannot be read now.</returns>
    ValueTask<ScanPage?> ReadPageAsync(BucketId bucket, PageRequest request, CancellationToken cancellationToken);

    /// <summary>Queries the log ends of all buckets without waking them.</summary>
    ValueTask<LogEnds> FindEndsAsync();
}
