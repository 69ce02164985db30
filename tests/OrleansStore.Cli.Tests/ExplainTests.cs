using OrleansStore.Cli.Explain;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore explain</c>, against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class ExplainTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    [Fact]
    public async Task Put_ShowsEveryHop_ThroughEachDatacenter()
    {
        var names = new List<string>();
        foreach (var address in real.Addresses)
        {
            var json = (await new Ostore(address).RunAsync("explain", "put", "explained/put", "secret", "-o", "json")).Ends(ExitCode.Ok).Json;
            var hops = string.Join(' ', json.GetProperty("hops").EnumerateArray().Select(hop => $"{hop.GetProperty("name")}{hop.GetProperty("depth")}"));

            Assert.Matches("^connect0 request0 server1 pipeline2 .*(call|forward)3 replica4 queue5 propose5 commit5( (sync|replicate)6){2,3} apply5$", hops);
            Assert.DoesNotContain("secret", json.ToString(), StringComparison.Ordinal);
            names.Add(hops);
        }

        Assert.Contains(names, hops => hops.Contains("forward3 replica4 queue5 propose5", StringComparison.Ordinal));
        Assert.Equal("secret", (await new Ostore(real.Addresses).RunAsync("get", "explained/put")).Output);
    }

    [Fact]
    public async Task GetAndDelete_ReportTheirResults_AndExitCodes()
    {
        var ostore = new Ostore(real.Addresses);
        (await ostore.RunAsync("put", "explained/a", "1")).Ends(ExitCode.Ok);

        var read = (await ostore.RunAsync("explain", "get", "explained/a")).Ends(ExitCode.Ok);
        var deleted = (await ostore.RunAsync("explain", "delete", "explained/a")).Ends(ExitCode.Ok);
        var missing = (await ostore.RunAsync("explain", "get", "explained/a")).Ends(ExitCode.NotFound);

        Assert.StartsWith("read explained/a at revision ", read.Output, StringComparison.Ordinal);
        Assert.EndsWith("└─ execute", read.Lines[^1], StringComparison.Ordinal);
        Assert.StartsWith("deleted explained/a at revision ", deleted.Output, StringComparison.Ordinal);
        Assert.Contains("pipeline read: NotFound", missing.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UnreachableEndpoint_IsAHop()
    {
        var dead = $"http://127.0.0.1:{FreePorts.Take()}";

        var result = (await new Ostore(new Uri(dead), real.Addresses[0]).RunAsync("explain", "put", "explained/b", "1")).Ends(ExitCode.Ok);

        Assert.EndsWith($"connect {dead}: no response", result.Lines[2], StringComparison.Ordinal);
    }

    [Fact]
    public void Tree_LeavesOutTheMetricsOfProxies_AndInvalidOnes()
    {
        var hops = Hop.Parse("cdn;dur=9, a;dur=5;start=0;depth=0, b;dur=1;start=1;depth=1;desc=\"x\", c;dur=1;start=1;depth=2, "
            + "e;dur=NaN;start=0;depth=1, f;dur=1;start=0;depth=99999999, d;dur=2.5;start=2;depth=1, truncated");

        Assert.Equal(
            ["hop", "a", "├─ b x", "│  └─ c", "└─ d", "truncated the server left out further hops"],
            HopTree.Lines([.. hops]).Select(line => line[21..]));
    }
}
