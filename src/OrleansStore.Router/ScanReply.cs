using System.Collections.Immutable;

namespace OrleansStore.Service;

/// <summary>A page of a scan over all buckets.</summary>
/// <param name="Status"><see cref="ReadStatus.Found"/> if the page was read, even if it is empty; otherwise the reason for the failure.</param>
/// <param name="Records">The records in key order.</param>
/// <param name="Next">
/// The inclusive start key of the next page, which need not have a record; null after the last page. The store keeps no other scan state.
/// </param>
public sealed record ScanReply(ReadStatus Status, ImmutableArray<StoreRecord> Records, ReadOnlyMemory<byte>? Next)
{
    /// <summary>The revision of the page if all keys of the range share a bucket; otherwise <see cref="Revision.None"/>.</summary>
    public Revision Revision { get; init; }

    /// <summary>With <see cref="ReadStatus.Compacted"/>, the oldest moment that all buckets can still read.</summary>
    public (Revision Revision, WallTime Time) Oldest { get; init; }

    /// <summary>The suggested delay before a retry, counted from the response; null if there is none.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>
    /// The number of buckets that the page omits because none of their replicas is reachable. It is above 0 only for <see cref="ReadConsistency.Uncommitted"/>;
    /// any other scan fails instead.
    /// </summary>
    public int LostBuckets { get; init; }

    /// <summary>The history that a scan with <see cref="ReadMoment.AllowsGaps"/> could not read; null if it read all of it.</summary>
    public HistoryGap? Gap { get; init; }

    /// <summary>The totals, if they were requested. Over several buckets, only the count is set.</summary>
    internal PageTotals? Totals { get; init; }

    /// <summary>The revision of a count if its keys share a bucket, even one that was never written; otherwise null.</summary>
    internal Revision? CountedAt { get; init; }
}
