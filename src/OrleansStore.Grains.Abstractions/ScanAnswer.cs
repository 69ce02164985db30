using System.Collections.Immutable;

namespace OrleansStore.Grains.Abstractions;

/// <summary>A page of a scan over all buckets.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.page")]
public sealed class ScanAnswer
{
    /// <summary><see cref="ReadStatus.Found"/> if the page was read, even if it is empty. Otherwise, the reason for the failure.</summary>
    [Id(0)]
    public ReadStatus Status { get; init; }

    /// <summary>The records in key order.</summary>
    [Id(1)]
    public ImmutableArray<StoreRecord> Records { get; init; } = [];

    /// <summary>The first key of the next page, inclusive, or null after the last page. The server keeps no other state for the scan.</summary>
    [Id(2)]
    public byte[]? Next { get; init; }

    /// <summary>The suggested delay before a retry, or null if there is no suggestion.</summary>
    [Id(3)]
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The oldest available revision. Set with <see cref="ReadStatus.Compacted"/>.</summary>
    [Id(4)]
    public Revision OldestRevision { get; init; }

    /// <summary>The oldest time that is available in all buckets. Set with <see cref="ReadStatus.Compacted"/> or <see cref="IncompleteBuckets"/>.</summary>
    [Id(5)]
    public WallTime OldestTime { get; init; }

    /// <summary>How many buckets lacked a part of the history, in a scan with <see cref="ReadMoment.AllowsGaps"/>.</summary>
    [Id(6)]
    public int IncompleteBuckets { get; init; }

    // Id 7 must not be used again.
}
