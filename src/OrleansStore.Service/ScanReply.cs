using System.Collections.Immutable;

namespace OrleansStore.Service;

/// <summary>A page of a scan over all buckets.</summary>
/// <param name="Status"><see cref="ReadStatus.Found"/> where the page was read, also where it is empty; else why not.</param>
/// <param name="Records">The records in key order.</param>
/// <param name="Next">The first key of the next page, inclusive, though it may have no record; null after the last page. It is the whole position: nothing is kept for it.</param>
public sealed record ScanReply(ReadStatus Status, ImmutableArray<StoreRecord> Records, ReadOnlyMemory<byte>? Next)
{
    /// <summary>The revision that the page shows, where all keys of the range share a bucket; else <see cref="Revision.None"/>.</summary>
    public Revision Revision { get; init; }

    /// <summary>The first moment that is known in all buckets, with <see cref="ReadStatus.Compacted"/>.</summary>
    public (Revision Revision, WallTime Time) Oldest { get; init; }

    /// <summary>When a retry makes sense, counted from the answer; null where there is no advice.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>How many buckets the page lacks because no datacenter that has them can be reached. Above 0 only for <see cref="ReadConsistency.Uncommitted"/>: every other scan fails there.</summary>
    public int LostBuckets { get; init; }

    /// <summary>The history that a scan with <see cref="ReadMoment.AllowsGaps"/> could not read; null if it read all of it.</summary>
    public HistoryGap? Gap { get; init; }
}
