using OrleansStore.Discovery;
using OrleansStore.Discovery.Model;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using static OrleansStore.Http.Tests.Services.RegistryFixture;

namespace OrleansStore.Http.Tests.Services;

[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class RegistryTests(RegistryFixture fixture) : IClassFixture<RegistryFixture>
{
    private static readonly HealthCheck Passing = new("c", CheckKind.Ttl) { TimeToLive = TimeSpan.FromHours(1), Status = CheckStatus.Passing };

    private readonly string _name = UniqueName();

    private ServiceRegistry Registry => fixture.Registry;

    [Fact]
    public async Task Query_WakesOnlyForAChangeOfItsService()
    {
        await fixture.RegisterAsync(_name, Passing);
        var first = await fixture.GetAsync(_name.ToUpperInvariant());
        var waiting = fixture.GetAsync(_name, first.Index);

        await fixture.RegisterAsync(UniqueName());
        await fixture.RegisterAsync(_name, Passing with { Status = CheckStatus.Critical });
        Assert.True(await Registry.UpdateCheckAsync(_name, "c", CheckStatus.Passing, "", Context, default));
        Assert.Equal(first.Index, (await fixture.GetAsync(_name, first.Index, seconds: 0.01)).Index);
        Assert.False(waiting.IsCompleted);

        await Registry.UpdateCheckAsync(_name, "c", CheckStatus.Warning, "slow", Context, default);
        Assert.Equal(CheckStatus.Warning, Assert.Single((await waiting).Value).Status);
    }

    [Fact]
    public async Task Query_SeesADeletionBeforeIt_AndAChangeAfterAnIndexFromTheFuture()
    {
        await fixture.RegisterAsync(_name);
        var first = await fixture.GetAsync(_name);
        Assert.True(await Registry.DeregisterInstanceAsync(_name, "1", Context, default));
        var second = await fixture.GetAsync(_name, first.Index);
        Assert.True(second.Value is [] && second.Index > first.Index);
        Assert.Null((await Registry.GetNodeAsync(_name, default, Context, default)).Value);

        var waiting = fixture.GetAsync(_name, ulong.MaxValue, seconds: 600);
        for (var port = 1; !waiting.IsCompleted; port++)
        {
            Assert.True(port < 10_000);
            await Registry.RegisterAsync(new(new(_name, "a")) { Instance = new("1", _name) { Port = port } }, Context, default);
        }

        Assert.Single((await waiting).Value);
    }

    [Fact]
    public async Task NodeMaintenance_CountsForItsInstances_AndSurvivesARegistration()
    {
        await fixture.RegisterAsync(_name);
        var waiting = fixture.GetAsync(_name, (await fixture.GetAsync(_name)).Index);
        await Registry.SetMaintenanceAsync(new(_name, "127.0.0.1"), instanceId: null, enable: true, "reboot", Context, default);
        Assert.Equal(CheckStatus.Critical, Assert.Single((await waiting).Value).Status);
        await fixture.RegisterAsync(_name);
        Assert.Equal("reboot", Assert.Single(Assert.Single((await fixture.GetAsync(_name)).Value).Checks).Notes);
    }

    [Fact]
    public async Task ConcurrentRegistrations_OnOneNode_AreAllKept_AndGoWithIt()
    {
        await Task.WhenAll(Enumerable.Range(0, 40).Select(i => Registry.RegisterAsync(
            new(new(_name, "a")) { Instance = new($"{i}", _name), Checks = [Passing with { Id = $"c{i}", InstanceId = $"{i}" }] }, Context, default)));
        Assert.Equal(40, (await fixture.GetAsync(_name)).Value.Count(static entry => entry.Checks is [{ Status: CheckStatus.Passing }]));
        Assert.True(await Registry.DeregisterNodeAsync(_name, Context, default));
        Assert.Empty((await fixture.GetAsync(_name)).Value);
    }

    [Theory]
    [InlineData("critical")]
    [InlineData("check")]
    [InlineData("instance")]
    [InlineData("node")]
    public async Task Session_EndsAtTheRevisionOfItsCheck(string end)
    {
        await fixture.RegisterAsync(_name, Passing, Passing with { Id = "bad", Status = CheckStatus.Critical });
        var keyspace = await fixture.Store.OpenKeyspaceAsync(ServiceRegistry.Keyspace, default);
        var key = StoreKey.FromText(_name);
        var grant = new GrantLocalLeaseRequest(new(LocalLease.Endless, LeaseEnd.Release)) { Records = id => [Operation.Put(key, default, owner: id.Owner)] };
        var session = (await keyspace.ExecuteAsync(grant, Context, default)).Value;
        Assert.Equal("Missing check 'x'", await Registry.TieSessionAsync(_name, ["c", "x"], session, Context, default));
        Assert.Equal("Check 'bad' is in critical state", await Registry.TieSessionAsync(_name, ["bad"], session, Context, default));
        Assert.StartsWith("invalid session", await Registry.TieSessionAsync(_name, ["c"], new LeaseId(7), Context, default));
        Assert.Null(await Registry.TieSessionAsync(_name, ["c"], session, Context, default));
        await Registry.UpdateCheckAsync(_name, "c", CheckStatus.Warning, "", Context, default);
        await Registry.DeregisterCheckAsync(_name, "bad", Context, default);
        Assert.Equal(session.Owner, (await ReadAsync()).Owner);

        Assert.True(await (end switch
        {
            "critical" => Registry.UpdateCheckAsync(_name, "c", CheckStatus.Critical, "", Context, default),
            "check" => Registry.DeregisterCheckAsync(_name, "c", Context, default),
            "instance" => Registry.DeregisterInstanceAsync(_name, "1", Context, default),
            _ => Registry.DeregisterNodeAsync(_name, Context, default),
        }));

        var released = await ReadAsync();
        Assert.Equal((null, (await fixture.GetAsync(_name)).Index), (released.Owner, released.ModifyRevision.Value));

        async Task<StoreRecord> ReadAsync() => (await keyspace.ReadAsync(key, ReadConsistency.Linearizable, Context, default)).Result.Record!;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task TtlCheck_TurnsCritical_Recovers_AndDeregistersItsInstance()
    {
        var check = Passing with { TimeToLive = TimeSpan.FromSeconds(1) };
        await fixture.RegisterAsync(_name, Passing);
        await fixture.RegisterAsync(_name, check);
        await fixture.AwaitAsync(_name, static entries => entries is [{ Checks: [{ Status: CheckStatus.Critical, Output: "TTL expired" }] }]);

        await Registry.UpdateCheckAsync(_name, "c", CheckStatus.Passing, "well", Context, default);
        await fixture.AwaitAsync(_name, static entries => entries[0].Checks[0].Output == "TTL expired (last output before timeout follows): well");

        await fixture.RegisterAsync(_name, check with { DeregisterAfter = TimeSpan.FromMilliseconds(100) });
        await fixture.AwaitAsync(_name, static entries => entries is []);
    }

    [Theory]
    [InlineData("a/1", """{"port":0}""", "port")]
    [InlineData("a/1", """{"port":65536}""", "port")]
    [InlineData("a/1", """{"port":1,"weight":0}""", "weight")]
    [InlineData("a/1", """{"port":1,"address":""}""", "address")]
    [InlineData("a/1", """{"port":1,"address":"a b"}""", "spaces")]
    [InlineData("a/1", """{"port":1,"datacenter":"moon"}""", "no datacenter 'moon'")]
    [InlineData("a/1", """{"port":1,"ttl":"0s"}""", "time to live")]
    [InlineData("a/1", """{"port":1,"ttl":"2d"}""", "time to live")]
    [InlineData("a/1", """{"port":1,"interval":"1s"}""", "need an http or tcp check")]
    [InlineData("a/1", """{"port":1,"deregisterAfter":"1m"}""", "needs a ttl")]
    [InlineData("a/1", """{"port":1,"http":"ftp://127.0.0.1/"}""", "http://")]
    [InlineData("a/1", """{"port":1,"tcp":"127.0.0.1"}""", "host:port")]
    [InlineData("a/1", """{"port":1,"tcp":"127.0.0.1:1","timeout":"2m"}""", "timeout")]
    [InlineData("a/1", """{"port":1,"check":"x"}""", "check")]
    [InlineData("a%2Fb/1", """{"port":1}""", "slash")]
    [InlineData("a/%0A", """{"port":1}""", "control characters")]
    [InlineData("a/%FF", """{"port":1}""", "UTF-8")]
    public async Task Registration_IsRefused_WithTheReason(string path, string body, string reason)
    {
        var reply = await fixture.Host.SendAsync("PUT", $"/v1/services/{path}", body);

        Assert.Contains(reason, reply.AssertProblem(400, "bad-request").Member("detail"));
        Assert.Empty((await fixture.GetAsync("a")).Value);
    }

    [Fact]
    public async Task Routes_FilterInstances_AndReachThoseOfOtherNodes()
    {
        var path = $"/v1/services/{_name}";
        await fixture.RegisterAsync(_name, Passing);
        Assert.Equal(204, (await fixture.Host.SendAsync("PUT", $"{path}/2", """{"port":80,"tags":["a b"],"ttl":"1h","weight":5}""")).Status);
        Assert.Equal(["2"], await ListAsync("?tag=a%20b"));
        Assert.Equal(204, (await fixture.Host.SendAsync("POST", $"{path}/2/heartbeat", """{"status":"critical"}""")).Status);
        Assert.Equal(["1"], await ListAsync("?healthy=true"));

        // A program that restarts after its time to live has passed is healthy again at once.
        await fixture.Host.SendAsync("PUT", $"{path}/2", """{"port":80,"ttl":"1h"}""");
        Assert.Equal(["1", "2"], await ListAsync("?healthy=true"));

        Assert.Contains(_name, (await fixture.Host.SendAsync("DELETE", $"{path}/1")).AssertProblem(404, "not-found").Member("detail")!.Split("node")[1]);
        (await fixture.Host.SendAsync("DELETE", $"/v1/services/other/1?node={_name}")).AssertProblem(404, "not-found");
        Assert.Equal(204, (await fixture.Host.SendAsync("DELETE", $"{path}/1?node={_name}")).Status);
        (await fixture.Host.SendAsync("POST", $"{path}/1/heartbeat")).AssertProblem(404, "not-found");
        Assert.Equal(["2"], await ListAsync(""));

        async Task<string[]> ListAsync(string query) =>
            [.. (await fixture.Host.GetAsync(path + query)).Json["instances"]!.AsArray().Select(static each => each!["id"]!.ToString()).Order()];
    }
}
