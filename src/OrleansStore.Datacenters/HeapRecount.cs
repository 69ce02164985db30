using OrleansStore.Service.Memory;

namespace OrleansStore.Datacenters;

/// <summary>Decides whether a small heap near its limit gets a blocking collection. Does no IO.</summary>
internal sealed class HeapRecount
{
    // The pauses take at most a fifth of the time.
    private const int RestFactor = 4;

    // A smaller difference between the committed memory and the heap consists mostly of the runtime's own tables.
    private const int UnusedDivisor = 8;

    private MonotonicTime _restsUntil;

    /// <summary>Returns whether a blocking collection must measure the heap before the store begins to refuse writes.</summary>
    /// <remarks>After a background collection, the heap still holds all that was allocated meanwhile. That can be a third of a small limit.</remarks>
    /// <param name="state">The state at the previous measurement.</param>
    /// <param name="heap">The size of the heap after a full collection, and its limit.</param>
    public static bool IsNeeded(MemoryState state, MemoryUsage heap) =>
        state < MemoryState.Full && heap.UsedBytes >= heap.LimitBytes * MemoryGauge.FullShare && heap.UsedBytes <= HeapCompaction.MaxLiveBytes;

    /// <summary>Returns whether a collection must make the runtime give up the memory that it has committed but does not use.</summary>
    /// <remarks>
    /// Memory that small objects have freed cannot serve large ones, or the reverse, until the workstation collector has decommitted it. It does so only
    /// gradually, even before it reports that memory has run out. A heap can therefore hit its hard limit when it is three quarters full.
    /// </remarks>
    /// <param name="committed">The committed memory after a full collection, and the runtime's limit for it.</param>
    /// <param name="heapBytes">The size of the heap, including its gaps.</param>
    public static bool NeedsDecommit(MemoryUsage committed, long heapBytes) => heapBytes <= HeapCompaction.MaxLiveBytes
        && committed.UsedBytes >= committed.LimitBytes * MemoryGauge.CriticalShare && committed.UsedBytes - heapBytes >= committed.LimitBytes / UnusedDivisor;

    public bool IsResting(MonotonicTime now) => now < _restsUntil;

    public void OnCollected(MonotonicTime started, MonotonicTime ended) => _restsUntil = ended + (RestFactor * (ended - started));
}
