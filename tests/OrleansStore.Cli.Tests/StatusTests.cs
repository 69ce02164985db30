using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>status against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class StatusTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Fact]
    public async Task Status_NamesDatacentersLinksAndBuckets()
    {
        var text = (await _ostore.RunAsync("status")).Ends(ExitCode.Ok).Output;

        Assert.All(["dc1", "dc2", "dc3"], name => Assert.Contains(name, text));
        Assert.All(["dc1 to dc2", "dc3 to dc1"], link => Assert.Contains(link, text));
        Assert.DoesNotContain("bucket  primary", text);
        Assert.Contains("bucket  primary", (await _ostore.RunAsync("status", "--buckets")).Ends(ExitCode.Ok).Output);
    }

    [Fact]
    public Task Top_ShowsTheCallersOfOtherDatacenters() => Until.TrueAsync("the caller has a row", async () =>
    {
        (await new Ostore(real.Addresses[1]).RunAsync("put", "top", "1")).Ends(ExitCode.Ok);
        return Regex.IsMatch((await new Ostore(real.Addresses[0]).RunAsync("top")).Ends(ExitCode.Ok).Output, @"(?m)^default +anonymous +\d+ +0 +\d+ +0");
    });

    [Fact]
    public async Task OneEndpoint_ShowsTheProtectionOfAllDatacenters()
    {
        var ostore = new Ostore(real.Addresses[0]);

        await Until.TrueAsync("dc3 has a row", async () =>
            Regex.IsMatch((await ostore.RunAsync("status")).Output, @"(?m)^dc3 +off +\S+ +off +no TLS +- +\d+\.\d+\S* +.+B of .+B"));
        await Until.TrueAsync("all datacenters are in the JSON", async () =>
            (await ostore.RunAsync("status", "--output", "json")).Json.GetProperty("silos").EnumerateArray()
                .Count(silo => silo.GetProperty("protection").ValueKind == JsonValueKind.Object) == 3);
    }

    [Fact]
    public async Task Workers_AreListedWithTheirLastSuccess()
    {
        await Until.TrueAsync("dc3 has a row", async () =>
            Regex.IsMatch((await _ostore.RunAsync("status", "--workers")).Output, @"(?m)^dc3 +bucket-ticks +idle +\d{4}-\S+ \S+Z +0 +-"));

        Assert.DoesNotContain("bucket-ticks", (await _ostore.RunAsync("status")).Output);
    }

    [Fact]
    public async Task Status_IsWholeInJson()
    {
        var datacenters = (await _ostore.RunAsync("status", "--buckets", "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("datacenters").EnumerateArray()
            .ToList();

        Assert.Equal(["dc1", "dc2", "dc3"], datacenters.Select(datacenter => datacenter.GetProperty("datacenter").GetString()));
        Assert.All(datacenters, datacenter =>
        {
            Assert.Equal(16, datacenter.GetProperty("bucketCount").GetInt32());
            Assert.Equal(16, datacenter.GetProperty("buckets").GetArrayLength());
            Assert.Equal(2, datacenter.GetProperty("links").GetArrayLength());
            Assert.Equal(16, datacenter.GetProperty("replicas").EnumerateObject().Sum(state => state.Value.GetInt32()));
        });
        Assert.Equal(16, datacenters.Sum(datacenter => datacenter.GetProperty("primaryOf").GetInt32()));
    }

    [Fact]
    public async Task Watch_PrintsALineEachTime_WithoutATerminal()
    {
        var lines = (await _ostore.RunAsync("status", "--watch", "--count", "3", "--interval", "50ms")).Ends(ExitCode.Ok).Lines;
        var json = (await _ostore.RunAsync("status", "--watch", "--count", "2", "--interval", "50ms", "--output", "json")).Ends(ExitCode.Ok).Lines;

        Assert.Equal(3, lines.Length);
        Assert.All(lines, line => Assert.Matches("^....-..-..T..:..:..Z dc1 leads .* dc2 leads .* dc3 leads ", line));
        Assert.Equal(2, json.Length);
        Assert.All(json, line => Assert.Equal(3, JsonSerializer.Deserialize<JsonElement>(line).GetProperty("datacenters").GetArrayLength()));
    }

    [Fact]
    public async Task Watch_Redraws_OnATerminal()
    {
        var ostore = new Ostore(real.Addresses) { IsTerminal = true };

        var drawn = (await ostore.RunAsync("status", "--watch", "--count", "2", "--interval", "50ms")).Ends(ExitCode.Ok).Output;

        Assert.Contains("dc1 to dc2", drawn);
        Assert.Contains("\u001b[", drawn);
    }

    [Fact]
    public async Task Watch_EndsWith0_WhenItIsCancelled()
    {
        using var stop = new CancellationTokenSource();
        await using var server = new ScriptedServer(request =>
        {
            // What the first two answers said is printed by now.
            if (request.Number == 2)
            {
                stop.Cancel();
            }

            return ScriptedReply.Of(503);
        });

        Assert.Equal(2, (await new Ostore(server.Address).RunAsync([], stop.Token, "status", "--watch", "--interval", "50ms")).Ends(ExitCode.Ok).Lines.Length);
    }

    [Fact]
    public async Task Watch_EndsWith6_WhenNobodyAnswersTheLastTime()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Of(503));

        var failed = (await new Ostore(server.Address).RunAsync("status", "--watch", "--count", "2", "--interval", "50ms")).Ends(ExitCode.Unavailable);

        Assert.Equal(2, failed.Lines.Length);
        Assert.Contains("answers 503", failed.Errors);
    }

    [Fact]
    public async Task Status_ShowsWhichEndpointDoesNotAnswer()
    {
        var nobody = new Uri($"http://127.0.0.1:{FreePorts.Take()}");

        var text = (await new Ostore([real.Addresses[0], nobody]).RunAsync("status")).Ends(ExitCode.Ok).Output;

        Assert.Contains("dc1", text);
        Assert.Contains($"{nobody.Authority}", text);
        Assert.Contains("refuses connections", text);
    }
}
