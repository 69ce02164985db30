using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>upgrade against a real store, and against one that is in the middle of it.</summary>
[Trait("Category", "Integration")]
public sealed class UpgradeTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private const string Pending = """
        {"datacenter":"dc1","formatLevel":1,"newestLevel":2,"canGoBack":true,"risesAt":"2026-03-02T12:00:00.000Z","waitsFor":null,"new":[{}],
        "datacenters":[{"name":"dc1","release":"2.0","knownLevel":2,"dataLevel":1},{"name":"dc2","release":null,"knownLevel":null,"dataLevel":null}]}
        """;

    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Status_NamesTheDatacentersToUpgrade_AlsoIfOneOfThemAnswers()
    {
        const string Begun = """
            {"datacenter":"dc1","formatLevel":3,"newestLevel":3,"canGoBack":false,"risesAt":null,"waitsFor":null,"datacenters":[
            {"name":"dc1","release":"0.3.0","knownLevel":3,"dataLevel":3},{"name":"dc2","release":"0.4.0","knownLevel":4,"dataLevel":3},
            {"name":"dc3","release":"0.3.0","knownLevel":3,"dataLevel":3}]}
            """;
        await using var server = new ScriptedServer(_ => ScriptedReply.Of(200, Begun));

        var result = (await new Ostore(server.Address).RunAsync("upgrade", "status")).Ends(ExitCode.Ok);

        Assert.Contains("still to be upgraded: dc1, dc3", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("no upgrade is pending", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task NewStore_HasNothingPending()
    {
        Assert.Contains("no upgrade is pending", (await _ostore.RunAsync("upgrade", "finalize")).Ends(ExitCode.Ok).Lines[0]);
        var status = (await _ostore.RunAsync("upgrade", "status", "--output", "json")).Ends(ExitCode.Ok).Json;
        Assert.Equal(status.GetProperty("newestLevel").GetInt32(), status.GetProperty("formatLevel").GetInt32());
        Assert.False(status.GetProperty("canGoBack").GetBoolean());
        Assert.Equal(3, status.GetProperty("datacenters").GetArrayLength());
    }

    [Fact]
    public async Task PendingUpgrade_IsDescribed()
    {
        await using var server = new ScriptedServer(_ => ScriptedReply.Of(200, Pending));

        var lines = (await new Ostore(server.Address).RunAsync("upgrade", "status")).Ends(ExitCode.Ok).Lines;

        Assert.Equal(
            [
                "the data is at feature level 1; 2 is the newest: the upgrade is not finished",
                "a rollback to the previous release is still possible",
                "finishes after 2026-03-02 12:00 UTC, or with: ostore upgrade finalize",
            ],
            lines.Take(3));
        Assert.Contains("/v1/version", server.Requests.Select(request => request.Target));
    }

    [Fact]
    public async Task Finalize_EndsWith6_WhileADatacenterIsOlder()
    {
        await using var server = new ScriptedServer(_ => ScriptedReply.Problem(503, "not-upgraded"));
        Assert.Contains("Finish the upgrade", (await new Ostore(server.Address).RunAsync("upgrade", "finalize")).Ends(ExitCode.Unavailable).Errors);
    }
}
