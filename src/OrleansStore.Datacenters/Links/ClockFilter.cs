namespace OrleansStore.Datacenters.Links;

/// <summary>
/// Estimates a peer's wall clock minus ours from heartbeats, as NTP does (RFC 5905, section 10). It uses the recent sample with the shortest round trip,
/// because half of the round trip bounds the sample's error.
/// </summary>
/// <remarks>
/// Samples compare the peer's wall clock with our monotonic clock. A step of our own wall clock therefore shows immediately in every sample, even for a peer
/// that is down.
/// </remarks>
internal sealed class ClockFilter
{
    /// <summary>How many samples are kept: 1.2 s at the default interval.</summary>
    public const int Window = 8;

    private readonly ClockEstimate[] _samples = new ClockEstimate[Window];
    private long _count;
    private ClockEstimate? _best;

    /// <summary>Adds a sample.</summary>
    /// <param name="roundTrip">The round trip of the heartbeat that the peer echoed. Not negative.</param>
    /// <param name="peerWall">The peer's wall clock at the time of sending, in ticks.</param>
    /// <param name="now">Our monotonic clock at the time of receipt.</param>
    public void Add(TimeSpan roundTrip, long peerWall, MonotonicTime now)
    {
        // The peer's reading is half a round trip old if both directions take equally long. At worst, one direction took the whole time.
        var error = roundTrip / 2;
        _samples[_count++ % Window] = new ClockEstimate(new TimeSpan(peerWall - now.Ticks) + error, error);

        var best = _samples[0];
        foreach (var sample in _samples.AsSpan(0, (int)Math.Min(_count, Window)))
        {
            best = sample.Error < best.Error ? sample : best;
        }

        _best = best;
    }

    /// <summary>The estimate; null before the first sample.</summary>
    /// <param name="ownWall">Our wall clock, in ticks.</param>
    /// <param name="now">Our monotonic clock at the same time.</param>
    public ClockEstimate? EstimateFor(long ownWall, MonotonicTime now) =>
        _best is { } best ? best with { Skew = best.Skew - new TimeSpan(ownWall - now.Ticks) } : null;
}
