namespace OrleansStore.Embedded.Tests.Access;

/// <summary>A monotonic clock that moves only when the test says so.</summary>
internal sealed class SkippingClock : TimeProvider
{
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref _ticks);

    public void Skip(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
}
