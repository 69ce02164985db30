namespace OrleansStore.Service.Memory;

/// <summary>Derives the memory pressure from the size of the managed heap, and decides when a full garbage collection is due. Does no IO.</summary>
/// <remarks>
/// <para>The heap holds live objects and garbage, and only a full collection tells them apart. The state therefore follows the heap size after the last full
/// collection, and the gauge requests another collection when the state may have changed.</para>
/// <para>This matters most for large values. Each write of a megabyte leaves several megabytes of garbage, and the runtime lets the large object heap grow to a
/// multiple of its live size before it collects.</para>
/// </remarks>
public sealed class MemoryGauge
{
    /// <summary>The share of the limit at which memory counts as scarce.</summary>
    public const double ScarceShare = 0.55;

    /// <summary>The share of the limit at which writes are refused.</summary>
    public const double FullShare = 0.7;

    /// <summary>The share of the limit below which writes are accepted again.</summary>
    public const double ResumeShare = 0.65;

    /// <summary>The share of the limit at which replicas stop accepting data that makes them larger, and writes wait for a collection.</summary>
    public const double CriticalShare = 0.85;

    // A collection is worthwhile only if the garbage reaches both this size and a quarter of the live size. A small limit lowers this size.
    private const long MinGarbageBytes = 64L << 20;
    private const int GarbageDivisor = 4;

    // Requested collections take at most about a twentieth of a processor, or a third near the limit.
    private const int RestFactor = 20;
    private const int HurriedRestFactor = 2;
    private static readonly TimeSpan MinRest = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(30);

    // While writes are refused, collect regularly to notice that records were deleted.
    private static readonly TimeSpan RestWhileFull = TimeSpan.FromSeconds(1);

    // The runtime may ignore a request because it is already collecting, so a request times out.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private MonotonicTime _collectedAt;
    private MonotonicTime? _requestedAt;
    private TimeSpan _duration;
    private long _live;
    private bool _isFull;

    /// <summary>Updates the gauge with a new measurement.</summary>
    /// <param name="now">The time.</param>
    /// <param name="heapBytes">The bytes of the heap that are not free.</param>
    /// <param name="limitBytes">The heap limit.</param>
    /// <param name="isCollected">Whether a full collection has ended since the last measurement.</param>
    /// <returns>The new reading.</returns>
    public MemoryReading Look(MonotonicTime now, long heapBytes, long limitBytes, bool isCollected)
    {
        if (isCollected)
        {
            _duration = _requestedAt is { } requested ? now - requested : _duration;
            (_collectedAt, _requestedAt, _live) = (now, null, heapBytes);
        }

        _requestedAt = now - (_requestedAt ?? now) < RequestTimeout ? _requestedAt : null;
        _live = Math.Min(_live, heapBytes);
        _isFull = _live >= limitBytes * (_isFull ? ResumeShare : FullShare);
        var state = _live >= limitBytes * CriticalShare ? MemoryState.Critical
            : _isFull ? MemoryState.Full
            : _live >= limitBytes * ScarceShare ? MemoryState.Scarce
            : MemoryState.Ample;
        var garbage = heapBytes - _live;
        var usualGarbage = Math.Max(Math.Min(MinGarbageBytes, limitBytes / 6), _live / GarbageDivisor);
        var isNearLimit = heapBytes >= limitBytes * FullShare;
        IsCollectionDue = _requestedAt is null && (state >= MemoryState.Full
            ? now - _collectedAt >= Longer(RestWhileFull, HurriedRestFactor * _duration)
            : garbage >= (isNearLimit ? Math.Min(MinGarbageBytes, limitBytes / 64) : usualGarbage)
                && now - _collectedAt >= Rest(isNearLimit ? HurriedRestFactor : RestFactor));
        var isCollecting = heapBytes >= limitBytes * CriticalShare && state < MemoryState.Critical;
        return new MemoryReading(state, isCollecting, new MemoryUsage(_live, limitBytes));
    }

    /// <summary>Whether a full collection should be started, as of the last measurement. Report its start with <see cref="OnCollectionStarted"/>.</summary>
    public bool IsCollectionDue { get; private set; }

    /// <summary>Records that a full collection was requested.</summary>
    public void OnCollectionStarted(MonotonicTime now) => (_requestedAt, IsCollectionDue) = (now, false);

    private TimeSpan Rest(int factor)
    {
        var rest = Longer(MinRest, factor * _duration);
        return rest < MaxRest ? rest : MaxRest;
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
