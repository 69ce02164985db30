using OrleansStore.Service.Memory;

namespace OrleansStore.Datacenters;

/// <summary>Decides after each full garbage collection whether to compact the heap. Does no IO.</summary>
/// <remarks>
/// Background collections leave gaps. Under steady writes, the heap grows to more than twice its live size before the runtime compacts it. The runtime does
/// not know the store's memory limit, so the heap can exceed that limit.
/// </remarks>
internal sealed class HeapCompaction
{
    // A compaction pauses the process for a time that grows with the live bytes. With more of them, the pause could cause elections.
    public const long MaxLiveBytes = 256L << 20;
    private const double MinGapShare = 0.3;
    private static readonly TimeSpan MinRest = TimeSpan.FromSeconds(10);

    private MonotonicTime? _startedAt;

    /// <summary>Returns whether the caller should compact now.</summary>
    /// <param name="now">The time.</param>
    /// <param name="usage">The live bytes and the limit.</param>
    /// <param name="heapBytes">The size of the heap, including its gaps.</param>
    /// <param name="gapBytes">The gaps that the last full collection left in the oldest generation.</param>
    public bool TryStart(MonotonicTime now, MemoryUsage usage, long heapBytes, long gapBytes)
    {
        var isWorthwhile = heapBytes >= usage.LimitBytes * MemoryGauge.CriticalShare && gapBytes >= usage.LimitBytes * MinGapShare;
        if (!isWorthwhile || usage.UsedBytes > MaxLiveBytes || now - _startedAt < MinRest)
        {
            return false;
        }

        _startedAt = now;
        return true;
    }
}
