using System.Collections.Immutable;

namespace OrleansStore.Grains.Abstractions;

/// <summary>A page of a scan over all buckets.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.page")]
public sealed class ScanAnswer
{
    /// <summary><see cref="ReadStatus.Found"/> where the page was read, also where it is empty; else why not.</summary>
    [Id(0)]
    public ReadStatus Status { get; init; }

    /// <summary>The records in key order.</summary>
    [Id(1)]
    public ImmutableArray<StoreRecord> Records { get; init; } = [];

    /// <summary>The first key of the next page, inclusive; null after the last page. It is the whole position: nothing is kept for it.</summary>
    [Id(2)]
    public byte[]? Next { get; init; }

    /// <summary>When a retry makes sense, counted from the answer; null where there is no advice.</summary>
    [Id(3)]
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The first revision that is known, with <see cref="ReadStatus.Compacted"/>.</summary>
    [Id(4)]
    public Revision OldestRevision { get; init; }

    /// <summary>The first time that is known in all buckets, with <see cref="ReadStatus.Compacted"/> or <see cref="IncompleteBuckets"/>.</summary>
    [Id(5)]
    public WallTime OldestTime { get; init; }

    /// <summary>How many buckets lacked a part of the history, in a scan with <see cref="ReadMoment.AllowsGaps"/>.</summary>
    [Id(6)]
    public int IncompleteBuckets { get; init; }
}
