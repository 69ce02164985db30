namespace OrleansStore.Datacenters.Links;

/// <summary>The longest recent round trip of a link, from which timeouts are derived. It rises at once and falls within seconds.</summary>
/// <remarks>The delays of an overloaded machine are mostly short and sometimes very long, so a timeout that follows their mean would expire often.</remarks>
internal sealed class PeakRoundTrip
{
    // A longer sample is an outage. Following it would delay the detection of the next one.
    private static readonly TimeSpan MaxSample = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(1);

    private long _ticks;
    private MonotonicTime _sampledAt;

    /// <summary>The peak as of the last sample; zero before the first. Safe from any thread.</summary>
    public TimeSpan Value => new(Volatile.Read(ref _ticks));

    public void Add(TimeSpan sample, MonotonicTime now)
    {
        var decayed = Value * Math.Pow(0.5, (now - _sampledAt) / HalfLife);
        _sampledAt = now;
        Volatile.Write(ref _ticks, Math.Max(decayed.Ticks, Math.Min(sample.Ticks, MaxSample.Ticks)));
    }
}
