using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Tests.Routing;

[Trait("Category", "Unit")]
public sealed class RequestClockTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly VirtualTime _time = new();

    [Fact]
    public void Attempt_GetsTheCallersToken_WhenTheEngineEndsItBeforeTheDeadline()
    {
        using var caller = new CancellationTokenSource();
        using var clock = Start(overrun: Second, caller.Token);

        Assert.Equal(caller.Token, clock.TokenFor(_time.Now + (3 * Second)));
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(null, 3)]
    public void Attempt_IsCancelledAtTheDeadline_WhenItCouldOutlastTheRequest(int? overrunSeconds, int attemptEndSeconds)
    {
        using var clock = Start(overrunSeconds * Second, CancellationToken.None);
        _time.Advance(2 * Second);

        var token = clock.TokenFor(clock.Started + (attemptEndSeconds * Second));
        _time.Advance(2.9 * Second);
        Assert.False(token.IsCancellationRequested);

        _time.Advance(0.2 * Second);
        Assert.True(token.IsCancellationRequested);
        Assert.True(clock.HasEnded);
    }

    [Fact]
    public void End_CancelsEveryAttempt_WhenTheTimerWasStarted()
    {
        using var clock = Start(overrun: Second, CancellationToken.None);
        clock.StartTimer();
        var token = clock.TokenFor(_time.Now + Second);

        clock.End();

        Assert.True(token.IsCancellationRequested);
    }

    [Fact]
    public void Token_IsCancelled_WhenItIsFirstUsedAfterTheDeadline()
    {
        using var clock = Start(overrun: Second, CancellationToken.None);
        _time.Advance(6 * Second);

        Assert.True(clock.Token.IsCancellationRequested);
    }

    private RequestClock Start(TimeSpan? overrun, CancellationToken caller) => new(new ClockClient(_time, overrun), 5 * Second, Second / 2, _time, caller);

    private sealed class ClockClient(VirtualTime time, TimeSpan? overrun) : IBucketClient
    {
        public DatacenterId Local => new(1);

        public MonotonicTime Now => time.Now;

        public WallTime Wall => time.Wall;

        TimeSpan? IBucketClient.MaxCallOverrun => overrun;

        public bool IsReachable(DatacenterId datacenter) => false;

        public ValueTask<CallResult> CallAsync(
            DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken) =>
            new(new CallResult(CallStatus.NotSent));

        public ValueTask<CallResult> RelayAsync(
            DatacenterId relay, DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken) =>
            new(new CallResult(CallStatus.NotSent));
    }
}
