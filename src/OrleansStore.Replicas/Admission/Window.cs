namespace OrleansStore.Service.Admission;

/// <summary>Limits the running cost of one kind of work of one flow, and adapts the limit to its latency. Pure; not safe for concurrent use.</summary>
/// <remarks>
/// On a saturated store, latency is proportional to the work in flight (Little's law). So each round scales the window by the ratio of the target to the mean
/// latency. A round lasts until a request that began in it has ended, so that a change is judged by its own effect.
/// <para>The smallest windows of lists, deletions and transactions grow with the distance, because their number of round trips varies.</para>
/// </remarks>
internal sealed class Window(WorkKind kind, MonotonicTime created)
{
    private const double MaxShrink = 4;
    private const double CautiousGrowth = 1.125;
    private static readonly TimeSpan MinRound = TimeSpan.FromMilliseconds(100);

    // A request counts only in the period in which it began, and in the next. Those that wait for a dead bucket would otherwise stop their whole flow.
    private readonly long _periodTicks = 3 * kind.MaxDelay.Ticks;
    private (long Period, long Cost, long EarlierCost) _running;

    private MonotonicTime _roundStart = created;
    private (int Samples, double Lateness, long PeakCost) _round;
    private double _meanTicks;
    private MonotonicTime _restsUntil = created;

    public long Size { get; private set; } = kind.FirstWindow;

    public bool IsOpen(MonotonicTime now) => now >= _restsUntil && RunningCost(now) < Size;

    /// <summary>Estimates how long the given cost takes to pass.</summary>
    public TimeSpan EstimateWait(long cost, MonotonicTime now) => new((long)(_meanTicks * cost / Math.Max(Size, RunningCost(now))));

    public void Start(int cost, MonotonicTime now)
    {
        _round.PeakCost = Math.Max(_round.PeakCost, RunningCost(now) + cost);
        _running.Cost += cost;
    }

    /// <summary>Ends a request.</summary>
    /// <param name="cost">Its cost.</param>
    /// <param name="started">The time that was given to <see cref="Start"/>.</param>
    /// <param name="now">The time, which never falls from one call to the next.</param>
    /// <param name="target">The latency to aim at.</param>
    /// <param name="isCautious">Whether other callers were delayed recently.</param>
    /// <param name="distance">The round trip to the farthest silo.</param>
    public void End(int cost, MonotonicTime started, MonotonicTime now, TimeSpan target, bool isCautious, TimeSpan distance)
    {
        var age = _running.Period - (started.Ticks / _periodTicks);
        _running.Cost -= age == 0 ? cost : 0;
        _running.EarlierCost -= age == 1 ? cost : 0;
        _meanTicks += ((now - started).Ticks - _meanTicks) / 8;
        _round.Samples++;
        _round.Lateness += Math.Min((now - started) / target, MaxShrink);
        if (started >= _roundStart && now - _roundStart >= MinRound)
        {
            Resize(_round.Lateness / _round.Samples, isCautious, kind.MinWindowAt(distance));
            (_roundStart, _round) = (now, (0, 0, RunningCost(now)));
        }

        if (isCautious && now - started > target && Size < 2 * kind.MinWindow && cost >= Size)
        {
            // One request fills the smallest window, so the flow can yield only by leaving a gap.
            _restsUntil = now + ((now - started) / 2 < MinRound ? (now - started) / 2 : MinRound);
        }
    }

    private void Resize(double lateness, bool isCautious, long smallest)
    {
        // A flow with less than the smallest window in flight has not caused the delay.
        var size = lateness > 1 && _round.PeakCost >= smallest ? Math.Min(Size, _round.PeakCost) / lateness
            : lateness <= 1 && _round.PeakCost >= Size ? Math.Ceiling(Size * Math.Min(1 / lateness, isCautious ? CautiousGrowth : 2))
            : Size;

        // The constant step lets the windows of competing flows converge, as additive increase does in TCP.
        size += _round.PeakCost < Size ? 0 : isCautious ? kind.MinWindow / 16 : kind.MinWindow;
        Size = Math.Clamp((long)size, smallest, kind.MaxWindow);
    }

    private long RunningCost(MonotonicTime now)
    {
        if (now.Ticks / _periodTicks is var period && period != _running.Period)
        {
            _running = (period, 0, period == _running.Period + 1 ? _running.Cost : 0);
        }

        return _running.Cost + _running.EarlierCost;
    }
}
