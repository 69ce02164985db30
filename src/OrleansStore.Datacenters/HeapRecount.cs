using OrleansStore.Service.Memory;

namespace OrleansStore.Datacenters;

/// <summary>Decides whether to measure the heap with a blocking collection before the store begins to refuse writes. Does no IO.</summary>
/// <remarks>After a background collection, the heap still holds all that was allocated meanwhile. In a small heap, that can be a third of the limit.</remarks>
internal sealed class HeapRecount
{
    // The pauses take at most a fifth of the time.
    private const int RestFactor = 4;

    private MonotonicTime _restsUntil;

    /// <summary>Returns whether the caller should collect now.</summary>
    /// <param name="now">The time.</param>
    /// <param name="state">The state at the previous measurement.</param>
    /// <param name="heap">The size of the heap after a full collection, and its limit.</param>
    public bool IsDue(MonotonicTime now, MemoryState state, MemoryUsage heap) => state < MemoryState.Full && now >= _restsUntil
        && heap.UsedBytes >= heap.LimitBytes * MemoryGauge.FullShare && heap.UsedBytes <= HeapCompaction.MaxLiveBytes;

    public void OnCollected(MonotonicTime started, MonotonicTime ended) => _restsUntil = ended + (RestFactor * (ended - started));
}
