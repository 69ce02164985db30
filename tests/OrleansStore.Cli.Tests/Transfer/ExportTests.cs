using System.Diagnostics;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>Where an export goes, and what it takes where a majority of datacenters is lost.</summary>
[Trait("Category", "Integration")]
public sealed class ExportTests
{
    private const string Survivor = """
        {"datacenter":"dc1","storeId":"1","epoch":1,"buckets":[],
         "datacenters":[{"id":1,"name":"dc1","weight":1},{"id":2,"name":"dc2","weight":1},{"id":3,"name":"dc3","weight":1}],
         "links":[{"peer":"dc2","state":"down","reason":"reset","roundTripMs":null,"skewMs":null,"queuedBytes":0,"refused":0,"sentBytes":0,"receivedBytes":0},
                  {"peer":"dc3","state":"STATE","reason":null,"roundTripMs":null,"skewMs":null,"queuedBytes":0,"refused":0,"sentBytes":0,"receivedBytes":0}]}
        """;

    [Fact]
    public async Task Export_TakesWhatASurvivorHolds_AndSaysSo_WhenTheMajorityIsLost()
    {
        await using var server = Serve(Survivor.Replace("STATE", "down", StringComparison.Ordinal));
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "all.ndjson");

        var exported = (await Patient(server).RunAsync("export", path, "--timeout", "300ms", "--output", "json")).Ends(ExitCode.Unavailable);

        // The first page was still linearizable; the rest goes on behind it.
        Assert.Equal(["a", "b"], KeysOf(await File.ReadAllLinesAsync(path)));
        Assert.True(exported.Json.GetProperty("fromSurvivor").GetBoolean());
        Assert.Contains("dc1 cannot reach dc2, dc3", exported.Errors);
        Assert.Contains("may be missing", exported.Errors);
        Assert.Contains(server.Requests, request =>
            request.Target.Contains("start=a%00", StringComparison.Ordinal) && request.Target.Contains("consistency=uncommitted", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Export_LeavesAnOlderFileAlone_WhenTheMajorityIsLost()
    {
        await using var server = Serve(Survivor.Replace("STATE", "down", StringComparison.Ordinal));
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "all.ndjson");
        await File.WriteAllTextAsync(path, "a better backup");

        (await Patient(server).RunAsync("export", path, "--timeout", "300ms", "--overwrite")).Ends(ExitCode.Unavailable);

        Assert.Equal("a better backup", await File.ReadAllTextAsync(path));
        Assert.Equal(["a", "b"], KeysOf(await File.ReadAllLinesAsync(path + ".partial")));

        (await Patient(server).RunAsync("export", path, "--overwrite", "--from-survivor")).Ends(ExitCode.Ok);
        Assert.Equal(["b"], KeysOf(await File.ReadAllLinesAsync(path)));
    }

    [Fact]
    public async Task Export_SaysWhatNoSurvivorHas()
    {
        await using var server = new ScriptedServer(
            _ => ScriptedReply.Of(200, """{"items":[{"key":"a","revision":1,"size":1,"contentType":"x","value":"AA=="}],"next":null,"lostBuckets":7}"""));

        var exported = (await Patient(server).RunAsync("export", "--from-survivor")).Ends(ExitCode.Unavailable);

        Assert.Equal(["a"], KeysOf(exported.Lines));
        Assert.Contains("7 buckets of the keyspace default were skipped", exported.Errors);
    }

    [Fact]
    public async Task Export_Fails_WhenTheStoreDoes_AndHasItsMajority()
    {
        await using var server = Serve(Survivor.Replace("STATE", "up", StringComparison.Ordinal));

        var failed = (await Patient(server).RunAsync("export", "--timeout", "300ms")).Ends(ExitCode.Unavailable);

        Assert.Equal(["a"], KeysOf(failed.Lines));
        Assert.Contains("after 1 records", failed.Errors);
    }

    [Fact]
    public async Task Export_ReplacesWhatALinkLeadsTo_AndKeepsTheLink()
    {
        await using var server = Serve(Survivor);
        using var folder = new TestFolder();
        var (target, link) = (Path.Combine(folder.Path, "target"), Path.Combine(folder.Path, "link"));
        await File.WriteAllTextAsync(target, "old");
        File.CreateSymbolicLink(link, target);

        (await Patient(server).RunAsync("export", link, "--from-survivor")).Ends(ExitCode.Usage);
        (await Patient(server).RunAsync("export", link, "--from-survivor", "--overwrite")).Ends(ExitCode.Ok);

        Assert.Equal(target, File.ResolveLinkTarget(link, returnFinalTarget: true)?.FullName);
        Assert.Equal(["b"], KeysOf(await File.ReadAllLinesAsync(target)));
    }

    // A pipe stands for everything that is there and is no file, devices among them.
    [LinuxFact]
    public async Task Export_WritesIntoWhatIsNoFile()
    {
        await using var server = Serve(Survivor);
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "pipe");
        using (var made = Process.Start("mkfifo", [path]))
        {
            await made.WaitForExitAsync();
        }

        var read = Task.Run(() => File.ReadAllLines(path));
        (await Patient(server).RunAsync("export", path, "--from-survivor", "--overwrite")).Ends(ExitCode.Ok);

        Assert.Equal(["b"], KeysOf(await read.WaitAsync(TimeSpan.FromMinutes(1))));
        Assert.Equal([path], Directory.GetFiles(folder.Path));
    }

    private static Ostore Patient(ScriptedServer server) => new(server.Address) { Time = new SteppedTime() };

    // One page as long as there is a majority; without, all that is behind it.
    private static ScriptedServer Serve(string status) => new(request =>
        request.Target == "/v1/status" ? ScriptedReply.Of(200, status)
        : request.Target.Contains("consistency=uncommitted", StringComparison.Ordinal) ? Page("b", "null")
        : request.Target.Contains("cursor=", StringComparison.Ordinal) || !request.Target.StartsWith("/v1/kv", StringComparison.Ordinal)
            ? ScriptedReply.Problem(503, "unavailable", ("Retry-After", "1"))
        : Page("a", "\"c\""));

    private static ScriptedReply Page(string key, string next) =>
        ScriptedReply.Of(200, $$"""{"items":[{"key":"{{key}}","revision":1,"size":1,"contentType":"x","value":"AA=="}],"next":{{next}}}""");

    private static IEnumerable<string> KeysOf(IEnumerable<string> lines) =>
        lines.Select(line => System.Text.Json.JsonDocument.Parse(line).RootElement.GetProperty("key").GetString()!);
}
