namespace OrleansStore.Cli.Tests.Support;

/// <summary>A clock whose timestamp rises with each reading, so that a benchmark sends the same number of requests on any machine. Timers are real.</summary>
internal sealed class CountingClock : TimeProvider
{
    private long _readings;

    public override long TimestampFrequency => 500;

    public override long GetTimestamp() => Interlocked.Increment(ref _readings);
}
