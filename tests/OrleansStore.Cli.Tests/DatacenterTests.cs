using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>datacenter against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class DatacenterTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private const string Drained = """
        {"epoch":3,"done":true,"settledBuckets":8,"buckets":8,"datacenters":[{"id":1,"name":"dc1","weight":1,"state":"draining","buckets":0,"epoch":3}]}
        """;

    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task OkToStop_EndsWith0_WhenTheOthersHaveEverything()
    {
        Assert.Equal(
            ["dc1 may be stopped; stop it before you check another datacenter"], (await _ostore.RunAsync("datacenter", "ok-to-stop")).Ends(ExitCode.Ok).Lines);
        var named = (await _ostore.RunAsync("datacenter", "ok-to-stop", "dc3", "--output", "json")).Ends(ExitCode.Ok).Json;
        Assert.Equal(("dc3", true, 0),
            (named.GetProperty("datacenter").GetString(), named.GetProperty("okToStop").GetBoolean(), named.GetProperty("obstacles").GetArrayLength()));
    }

    [Fact]
    public async Task OkToStop_EndsWith6_WhereNobodyHasTheName() =>
        Assert.Contains(
            "dc9 does not answer", (await _ostore.RunAsync("datacenter", "ok-to-stop", "dc9", "--timeout", "2s")).Ends(ExitCode.Unavailable).Errors);

    [Fact]
    public async Task List_ShowsWhereBucketsAre_AndDrain_IsRefusedWhereCopiesWouldGo()
    {
        Assert.Equal("all 16 buckets are where they should be", (await _ostore.RunAsync("datacenter", "list")).Ends(ExitCode.Ok).Lines[0]);
        Assert.Contains("Add another datacenter first", (await _ostore.RunAsync("datacenter", "drain", "dc1")).Ends(ExitCode.Failed).Errors);
        (await _ostore.RunAsync("datacenter", "drain")).Ends(ExitCode.Usage);
        (await _ostore.RunAsync("datacenter", "drain", "dc1", "--weight", "2")).Ends(ExitCode.Usage);
    }

    [Fact]
    public async Task Add_PrintsWhatToStartTheDatacenterWith()
    {
        const string body = """
            {"epoch":2,"done":false,"settledBuckets":0,"buckets":64,"copies":48,"join":"T1NUUA",
            "datacenters":[{"id":4,"name":"dc4","weight":1,"state":"active","buckets":48,"epoch":null}]}
            """;
        string? path = null;
        await using var server = new ScriptedServer(request =>
        {
            path = request.Target;
            return ScriptedReply.Of(202, body);
        });

        var lines = (await new Ostore(server.Address).RunAsync("datacenter", "add", "dc4", "--address", "10.0.4.1:5201")).Ends(ExitCode.Ok).Lines;

        Assert.Equal("/v1/datacenters/dc4/add?address=10.0.4.1%3A5201", path);
        Assert.Contains("the change is committed; 48 bucket replicas will be copied", lines);
        Assert.Contains(lines, line => line.EndsWith("--join T1NUUA", StringComparison.Ordinal));
        Assert.Contains(lines, line => line.Contains("ostore init", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Remove_ReportsNoMoves_WhileTheBucketsOnlyConfirmTheNewTopology()
    {
        const string body = """
            {"epoch":4,"done":false,"settledBuckets":0,"buckets":8,"copies":0,
            "datacenters":[{"id":2,"name":"dc2","weight":1,"state":"active","buckets":8,"epoch":4}]}
            """;
        await using var server = new ScriptedServer(request => ScriptedReply.Of(200, request.Target == "/v1/topology" ? Drained : body));

        var lines = (await new Ostore(server.Address).RunAsync("datacenter", "remove", "dc1")).Ends(ExitCode.Ok).Lines;

        Assert.Equal("dc1 is removed, and all 8 buckets are where they should be", lines[0]);
    }

    [Fact]
    public async Task Remove_DrainsAndWaits_WhereItIsToldTo()
    {
        const string body = """
            {"epoch":3,"done":true,"settledBuckets":8,"buckets":8,"datacenters":[{"id":1,"name":"dc1","weight":1,"state":"draining","buckets":0,"epoch":null}]}
            """;
        List<string> asked = [];
        await using var server = new ScriptedServer(request =>
        {
            asked.Add(request.Target);
            return asked.Count == 3 ? ScriptedReply.Of(409, """{"code":"unsafe","detail":"5 of 8 buckets have not moved yet"}""") : ScriptedReply.Of(200, body);
        });

        (await new Ostore(server.Address).RunAsync("datacenter", "remove", "dc1", "--wait", "1m")).Ends(ExitCode.Ok);

        Assert.Equal(["/v1/topology", "/v1/datacenters/dc1/drain", "/v1/datacenters/dc1/remove", "/v1/datacenters/dc1/remove"], asked);
        (await _ostore.RunAsync("datacenter", "drain", "dc1", "--wait", "1m")).Ends(ExitCode.Usage);
    }

    [Fact]
    public async Task Remove_AsksAnotherEndpoint_WhenTheFirstIsTheDatacenterItself()
    {
        await using var leaving = new ScriptedServer(ReplyAsLeaving);
        await using var other = new ScriptedServer(_ => ScriptedReply.Of(202, Drained));
        var endpoints = $"{leaving.Address},{other.Address}";

        (await new Ostore(leaving.Address).RunAsync("datacenter", "remove", "dc1", "--endpoints", endpoints)).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task Remove_FailsWithoutWaiting_WhenAllEndpointsAreTheDatacenterItself()
    {
        await using var leaving = new ScriptedServer(ReplyAsLeaving);

        (await new Ostore(leaving.Address).RunAsync("datacenter", "remove", "dc1", "--wait", "1h")).Ends(ExitCode.Failed);
    }

    [Theory, InlineData("remove"), InlineData("list")]
    public async Task UnknownDatacenter_IsNotFound(string action) => (await _ostore.RunAsync("datacenter", action, "dc9")).Ends(ExitCode.NotFound);

    [Fact]
    public async Task List_ShowsAddresses()
    {
        var lines = (await _ostore.RunAsync("datacenter", "list", "dc2")).Ends(ExitCode.Ok).Lines;

        Assert.Matches(@"^dc2 .* 127\.0\.0\.1:\d+$", Assert.Single(lines, static line => line.StartsWith("dc", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("datacenter list --dry-run")]
    [InlineData("datacenter ok-to-stop --wait 1m")]
    [InlineData("datacenter ok-to-stop --weight 2")]
    [InlineData("datacenter add dc1 --weight 7")]
    [InlineData("datacenter add dc1 --address 127.0.0.1:9")]
    [InlineData("keyspace set default")]
    public async Task Command_IsRefused_WhenItWouldIgnoreAnArgument(string command) => (await _ostore.RunAsync(command.Split(' '))).Ends(ExitCode.Usage);

    private static ScriptedReply ReplyAsLeaving(ScriptedRequest request) => request.Target.EndsWith("/remove", StringComparison.Ordinal)
        ? ScriptedReply.Of(409, """{"code":"unsafe","detail":"dc1 cannot remove itself: ask another datacenter."}""")
        : ScriptedReply.Of(200, Drained);

    [Fact]
    public async Task OkToStop_EndsWith1_AndSaysWhy_WhenBucketsWouldLoseTheirMajority()
    {
        const string body = """
            {"status":503,"detail":"x","datacenter":"dc1","bucketCount":2,"buckets":[1,3],
            "obstacles":[{"code":"joining","datacenter":"dc2","buckets":2,"detail":"Datacenter dc2 joins."}]}
            """;
        await using var server = new ScriptedServer(_ => ScriptedReply.Of(503, body));

        var lines = (await new Ostore(server.Address).RunAsync("datacenter", "ok-to-stop")).Ends(ExitCode.Failed).Lines;

        Assert.Equal(["dc1 must not be stopped", "  Datacenter dc2 joins.", "  2 buckets would lose their majority: 1, 3"], lines);
    }
}
