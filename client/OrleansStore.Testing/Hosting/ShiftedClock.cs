namespace OrleansStore.Testing.Hosting;

/// <summary>The system clock with an offset to its date. Timers and timestamps run in real time.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    private long _offsetTicks;
    private long _skippedTimestamps;

    public TimeSpan Offset => TimeSpan.FromTicks(Interlocked.Read(ref _offsetTicks));

    public void Advance(TimeSpan time) => Interlocked.Add(ref _offsetTicks, time.Ticks);

    /// <summary>Moves the timestamps forward, but neither the date nor the timers.</summary>
    public void SkipTimestamps(TimeSpan time) => Interlocked.Add(ref _skippedTimestamps, (long)(time.TotalSeconds * TimestampFrequency));

    public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skippedTimestamps);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
}
