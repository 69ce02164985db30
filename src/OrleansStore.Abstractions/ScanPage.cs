using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>One page of a scan of one bucket.</summary>
/// <param name="Status">The status of the scan; <see cref="ReadStatus.Found"/> even for an empty page.</param>
/// <param name="Records">The records in key order; empty if the scan was not served.</param>
/// <param name="Next">The inclusive start of the next page; null if the range is exhausted or the scan was not served.</param>
/// <param name="Revision">
/// The bucket revision that the page reflects, which is an earlier one for a read of the past; <see cref="Revision.None"/> if the scan was not served.
/// </param>
/// <param name="AppliedIndex">The log index that the serving replica had applied; <see cref="LogIndex.None"/> if it was not served.</param>
public sealed record ScanPage(ReadStatus Status, ImmutableArray<StoreRecord> Records, ReadOnlyMemory<byte>? Next, Revision Revision, LogIndex AppliedIndex)
{
    /// <summary>The oldest revision and time in the history. It is set with <see cref="ReadStatus.Compacted"/>.</summary>
    public (Revision Revision, WallTime Time) Oldest { get; init; }

    /// <summary>The suggested delay before a retry, counted from the response; null if there is no suggestion.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The totals if <see cref="ScanRequest.IncludeTotals"/> was set and a replica has served the request; otherwise null.</summary>
    internal PageTotals? Totals { get; init; }

    /// <summary>Whether the records descend, and <see cref="Next"/> is below them.</summary>
    internal bool IsDescending { get; init; }
}
