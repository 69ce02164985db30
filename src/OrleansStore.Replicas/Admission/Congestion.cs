namespace OrleansStore.Service.Admission;

/// <summary>Finds out whether light callers are delayed, and sets the latency at which windows aim. Pure; not safe for concurrent use.</summary>
/// <param name="readDistance">Returns the round trip to the farthest silo, without queueing.</param>
internal sealed class Congestion(Func<TimeSpan> readDistance)
{
    private const int MaxLightRequests = 16;
    private const int MaxIdleRequests = 2;
    private const int SamplesOfBaseline = 16;

    // A write passes the queue of the thread pool about this often, and a read only once.
    private const int QueuesPerWrite = 6;

    // Two late requests in short succession reach this share. A single one may have woken its bucket.
    private const double MaxLateShare = 0.3;

    private static readonly TimeSpan TolerableDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxBaseline = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ContentionTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DoublingTime = TimeSpan.FromSeconds(3);

    // The lowest mean latency of writes while this silo was nearly idle. It keeps a slow disk from looking like a queue.
    private TimeSpan? _baseline;
    private (int Samples, TimeSpan Sum) _idleWrites;
    private MonotonicTime? _delayedAt;
    private MonotonicTime? _contendedAt;
    private (Flow? Flow, MonotonicTime At) _lastHeavy;

    /// <summary>Whether a light caller was delayed so recently that the targets may still be lowered.</summary>
    public bool IsRecent(MonotonicTime now) => now - _delayedAt < 8 * DoublingTime;

    /// <summary>Returns a target that drops when a light caller is delayed, and then relaxes gradually.</summary>
    public TimeSpan TargetOf(WorkKind kind, MonotonicTime now)
    {
        var longest = kind.MaxDelay / (now - _contendedAt < ContentionTime ? 2 : 1);
        var delay = IsRecent(now) ? TolerableDelay / (kind.IsRead ? QueuesPerWrite : 1) * Math.Pow(2, (now - _delayedAt!.Value) / DoublingTime) : longest;
        return (kind.IsRead ? kind.RoundTrips * readDistance() : IdleLatencyOf(kind)) + (delay < longest ? delay : longest);
    }

    /// <summary>Learns from a request that was served. One that failed may have waited for a majority, which no other caller can help.</summary>
    public void Observe(Lane lane, TimeSpan latency, int runningInSilo, MonotonicTime now)
    {
        if (lane.Running > MaxLightRequests)
        {
            // Heavy flows get equal rates only while the windows of all of them are full, so they aim at a shorter queue than one alone.
            _contendedAt = _lastHeavy.Flow is { } other && other != lane.Flow && now - _lastHeavy.At < ContentionTime ? now : _contendedAt;
            _lastHeavy = (lane.Flow, now);
        }

        if (!lane.Kind.IsInteractive || lane.Running > MaxLightRequests || lane.Waiters.Count > 0 || lane.Flow.Id.User == FlowId.StoreUser
            || lane.MeanReadBytes > WorkKind.LargeWriteBytes)
        {
            return;
        }

        var isLate = latency > IdleLatencyOf(lane.Kind) + TolerableDelay;
        lane.LateShare += ((isLate ? 1 : 0) - lane.LateShare) / 4;
        _delayedAt = isLate && lane.LateShare > MaxLateShare ? now : _delayedAt;
        if (!lane.Kind.IsRead && runningInSilo <= MaxIdleRequests)
        {
            AddToBaseline(latency);
        }
    }

    private void AddToBaseline(TimeSpan latency)
    {
        _idleWrites = (_idleWrites.Samples + 1, _idleWrites.Sum + latency);
        if (_idleWrites.Samples == SamplesOfBaseline)
        {
            _baseline = new(Math.Min(_idleWrites.Sum.Ticks / SamplesOfBaseline, (_baseline ?? MaxBaseline).Ticks));
            _idleWrites = default;
        }
    }

    private TimeSpan IdleLatencyOf(WorkKind kind) => new(kind.RoundTrips * Math.Max(readDistance().Ticks, _baseline?.Ticks ?? 0));
}
