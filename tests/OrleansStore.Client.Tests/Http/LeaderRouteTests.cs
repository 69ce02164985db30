using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Endpoints.Orders;
using OrleansStore.Client.Tests.Support;
using OrleansStore.Queues;

namespace OrleansStore.Client.Tests.Http;

/// <summary>Requests go straight to the leader of their bucket if it is near.</summary>
public sealed class LeaderRouteTests
{
    [Theory]
    [InlineData(0.2, 1.5, true)]
    [InlineData(40, 55, true)]
    [InlineData(0.2, 10, false)]
    [InlineData(40, 80, false)]
    [InlineData(40, 80, false, 3)]
    [InlineData(40, 80, true, 3, 2)]
    public async Task Leader_IsChosen_OnlyIfItIsNotFarther(double nearest, double leader, bool isChosen, params int[] near)
    {
        var time = new FakeTimeProvider();
        var list = new EndpointList(
            [.. Enumerable.Range(0, 2).Select(i => new Endpoint(i, new Uri($"http://127.0.0.1:{i + 1}"), new(1, TimeSpan.FromHours(1), TimeSpan.MaxValue)))],
            new RotatingOrder(2, static () => 0));
        var distances = new EndpointDistances(time, (endpoint, _) =>
        {
            time.Advance(TimeSpan.FromMilliseconds(endpoint.Index == 0 ? nearest : leader));
            return new(new ProbedSilo(endpoint.Index + 1, near));
        });

        distances.FindNear(list, list.All[0], datacenter: 2, TimeSpan.Zero);
        await distances.Measuring;

        Assert.Equal(isChosen ? list.All[1] : null, distances.FindNear(list, list.All[0], datacenter: 2, TimeSpan.Zero));
        Assert.Null(distances.FindNear(list, list.All[0], datacenter: 1, TimeSpan.Zero));
        list.All[1].Health.Fail(TimeSpan.Zero, isProbe: false, isConclusive: true, jitter: 0);
        Assert.Null(distances.FindNear(list, list.All[0], datacenter: 2, TimeSpan.Zero));
    }

    [Fact]
    public async Task Writes_GoToANearLeader_BeforeItIsMeasured()
    {
        await using var first = Datacenter(1, ("OrleansStore-Leader", "2 0 1"), ("OrleansStore-Near", "x -1 99999999999 2"));
        await using var second = Datacenter(2);
        var (answer, probes) = (first.Script, 0);
        first.Script = request => request.Method == "GET" && Interlocked.Increment(ref probes) > 1 ? ScriptedReply.Silence() : answer(request);
        using var store = Scripted.Connect([first.Address, second.Address], time: new SteppedTime());

        await Until.TrueAsync("a put goes to the leader", async () => await store.PutAsync() is WriteOutcome.Applied { Revision.Value: 2 });
    }

    [Fact]
    public async Task Jobs_GoToTheLeader()
    {
        await using var first = Datacenter(1, ("OrleansStore-Leader", "2 0 1"));
        await using var second = Datacenter(2);
        using var store = Scripted.Connect([first.Address, second.Address], time: new SteppedTime());

        await Until.TrueAsync(
            "a job goes to the leader", async () => await store.Queue<int>("jobs").EnqueueAsync(1) && second.Requests.Any(request => request.Method == "POST"));
    }

    [Fact]
    public async Task Writes_GoToTheLeader_AndReturnAfterHalfAnAttempt_IfItHangs()
    {
        var time = new SteppedTime();
        await using var first = Datacenter(1, ("OrleansStore-Leader", "2 0 1"));
        await using var second = Datacenter(2);
        using var store = Scripted.Connect([first.Address, second.Address], time: time);
        await Until.TrueAsync("a put goes to the leader", async () => await store.PutAsync() is WriteOutcome.Applied { Revision.Value: 2 });
        Assert.Equal(new Revision(1), (await store.GetAsync(Scripted.Key, ReadOptions.Eventual))!.Revision);
        Assert.Equal(new Revision(2), (await store.GetAsync(Scripted.Key))!.Revision);

        second.Script = request =>
        {
            time.Advance(TimeSpan.FromSeconds(request.Method == "PUT" ? 2.5 : 0));
            return ScriptedReply.Silence();
        };

        Assert.Equal(new Revision(1), (await store.PutAsync()).ThrowIfNotApplied().Revision);
        Assert.Equal(second.Requests.Last(request => request.Method == "PUT").RequestId, first.Requests.Last(request => request.Method == "PUT").RequestId);
        var attempts = second.Requests.Count(request => request.Method == "PUT");
        (await store.PutAsync()).ThrowIfNotApplied();
        Assert.Equal(attempts, second.Requests.Count(request => request.Method == "PUT"));
    }

    [Theory]
    [InlineData(false, "2 0 1")]
    [InlineData(true, "2 5 3")]
    [InlineData(true, "2 0 1073741824")]
    public async Task Writes_StayAtTheFirstEndpoint_IfTheOptionIsOff_OrTheHintIsInvalid(bool prefersLeaders, string hint)
    {
        await using var first = Datacenter(1, ("OrleansStore-Leader", hint));
        await using var second = Datacenter(2);
        using var store = Scripted.Connect([first.Address, second.Address], options => options.PrefersLeaders = prefersLeaders);

        for (var i = 0; i < 3 * LeaderRoutes.HintsBeforeUse; i++)
        {
            (await store.PutAsync()).ThrowIfNotApplied();
        }

        Assert.Empty(second.Requests);
    }

    // Its revisions are its number, so that a result shows who answered.
    private static ScriptedServer Datacenter(ulong number, params (string, string)[] hints) => new(_ => ScriptedReply.Of(
        200, $$"""{"revision":{{number}},"results":[{"added":true}]}""",
        [("ETag", $"\"{number}\""), ("OrleansStore-Datacenter", $"{number}"), .. hints]));
}
