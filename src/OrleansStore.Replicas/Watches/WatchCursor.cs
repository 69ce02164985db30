namespace OrleansStore.Service.Watches;

/// <summary>The position of one watch in one bucket. Once attached, it is guarded by the lock of the feed.</summary>
/// <param name="watch">The watch.</param>
/// <param name="place">The index of the bucket among the buckets of the watch.</param>
/// <param name="feed">The feed of the bucket.</param>
internal sealed class WatchCursor(Watch watch, int place, BucketFeed feed)
{
    public Watch Watch => watch;

    public BucketFeed Feed => feed;

    public BucketId Bucket { get; } = feed.Bucket;

    public int Index => place;

    /// <summary>
    /// The first revision not yet examined for this watch. Invariant: without a pending notification, no revision from here to the end of the feed concerns the
    /// watch.
    /// </summary>
    public Revision Next { get; set; }

    /// <summary>Whether the watch was notified and has not yet read to the end of the feed.</summary>
    public bool IsCalled { get; set; }

    /// <summary>The position that tokens hold. Only the reader of the watch sets it.</summary>
    public Revision Delivered { get; set; }

    /// <summary>How many splits of the feed's lineage the watch has passed. Only its reader uses it.</summary>
    public int Splits { get; set; }
}
