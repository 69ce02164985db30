using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests;

/// <summary>A lock that is granted to a caller that has given up is released, and a keep-alive leaves a frozen address in time.</summary>
[Trait("Category", "Unit")]
public sealed class LockWithdrawalTests
{
    private static readonly LockToken Token = new(StoreKey.FromText("job"), new Revision(7), 1);
    private static readonly ScriptedReply Granted = ScriptedReply.Of(201, $$"""{"name":"job","lock":"{{Token}}","fence":7,"ttl":"30s"}""");
    private static readonly string ReleaseTarget = $"/v1/locks/job?lock={Token}";

    [Fact]
    public async Task Lock_IsReleased_WhenTheCallerCancelsDuringTheFirstRequest()
    {
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = ScriptedServer.Answering(Granted with { After = answer.Task }, ScriptedReply.Of(204));
        using var store = Connect(server);
        using var cancellation = new CancellationTokenSource();
        var acquiring = store.AcquireLockAsync("job", cancellation.Token);
        await Until.TrueAsync("the request has arrived", () => server.Requests.Count == 1);

        await cancellation.CancelAsync();
        answer.SetResult();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquiring);
        await Until.TrueAsync("the lock is released", () => server.Requests is [.., { Method: "DELETE" } last] && last.Target == ReleaseTarget);
    }

    [Fact]
    public async Task Lock_IsReleased_WhenItWasGrantedButTheAnswerWasLost()
    {
        var isSettled = false;
        await using var server = new ScriptedServer(request =>
        {
            isSettled |= request.Target == "/v1/outcomes";
            return request.Method == "DELETE" ? ScriptedReply.Of(204)
                : request.Target == "/v1/outcomes" ? ScriptedReply.Of(200, """{"outcome":"applied","revision":7,"durability":2}""")
                : isSettled ? Granted
                : ScriptedReply.Problem(504, "outcome-unknown");
        });
        using var store = Scripted.Connect([server.Address], options => options.InitialBackoff = options.MaxBackoff = TimeSpan.FromSeconds(4));

        Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<StoreException>(() => store.AcquireLockAsync("job"))).Code);

        await Until.TrueAsync("the lock is released", () => server.Requests is [.., { Method: "DELETE" } last] && last.Target == ReleaseTarget);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task KeepAlive_ReachesTheSecondAddress_WithinASixthOfTheTimeToLive(bool isLock)
    {
        var (time, timeToLive) = (new SteppedTime(), TimeSpan.FromSeconds(3));
        await using var frozen = Scripted.Silent(time, timeToLive / 6);
        await using var healthy = ScriptedServer.Answering(ScriptedReply.Of(200, $$"""{"lease":"{{new LeaseId(1)}}","ttl":"3s","remaining":3}"""));
        using var store = Scripted.Connect([frozen.Address, healthy.Address], time: time);

        var keeping = isLock ? KeepLockAsync() : ((ILeaseSource)store).KeepLeaseAsync(new LeaseId(1), timeToLive, CancellationToken.None).AsTask();

        Assert.True(await keeping.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Single(frozen.Requests);

        async Task<bool> KeepLockAsync() => await ((ILockSource)store).KeepLockAsync(Token, timeToLive, CancellationToken.None) == LockStanding.Held;
    }

    private static HttpStore Connect(ScriptedServer server) => new(new StoreClientOptions
    {
        Endpoints = [server.Address],
        LearnsEndpoints = false,
        Timeout = CallOptions.MaxTimeout,
        AttemptTimeout = CallOptions.MaxTimeout,
    });
}
