namespace OrleansStore.Storage.Log;

/// <summary>The state of the log after recovery: fully durable and ready for the next batch.</summary>
/// <param name="Segments">The segments that are needed, oldest first; the last one is open for writing.</param>
/// <param name="Buckets">All buckets with their state.</param>
/// <param name="NextSequence">The sequence number of the next batch.</param>
/// <param name="FirstSegment">The oldest segment that recovery needs.</param>
/// <param name="TornTail">The truncated tail; null if there was none.</param>
internal sealed record RecoveredSegments(
    List<SegmentFile> Segments, Dictionary<BucketId, BucketLog> Buckets, ulong NextSequence, ulong FirstSegment, TornTail? TornTail);
