using System.Diagnostics;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Cli.Transfer;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>Where an export goes, and what it takes where a majority of datacenters is lost.</summary>
[Trait("Category", "Integration")]
public sealed class ExportTests
{
    private const string Survivor = """
        {"datacenter":"dc1","storeId":"1","epoch":1,"buckets":[],"ready":true,"reasons":[],
         "datacenters":[{"id":1,"name":"dc1","weight":1},{"id":2,"name":"dc2","weight":1},{"id":3,"name":"dc3","weight":1}],
         "links":[{"peer":"dc2","state":"down","reason":"reset","roundTripMs":null,"skewMs":null,"queuedBytes":0,"refused":0,"sentBytes":0,"receivedBytes":0},
                  {"peer":"dc3","state":"STATE","reason":null,"roundTripMs":null,"skewMs":null,"queuedBytes":0,"refused":0,"sentBytes":0,"receivedBytes":0}]}
        """;

    [Fact]
    public async Task Export_TakesWhatASurvivorHolds_OnlyWhenAsked()
    {
        await using var server = Serve(Survivor.Replace("STATE", "down", StringComparison.Ordinal));
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "all.ndjson");

        var refused = (await Patient(server).RunAsync("export", path, "--timeout", "300ms")).Ends(ExitCode.Unavailable);

        Assert.Matches("(?s)dc1 cannot reach dc2, dc3.*--from-survivor", refused.Errors);
        Assert.Empty(Directory.GetFiles(folder.Path));

        var exported = (await Patient(server).RunAsync("export", path, "--from-survivor", "--output", "json")).Ends(ExitCode.Ok);

        Assert.Equal(["b"], KeysOf(await File.ReadAllLinesAsync(path)));
        Assert.True(exported.Json.GetProperty("fromSurvivor").GetBoolean());
        Assert.Contains("may be missing", exported.Errors);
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

        Assert.Empty(failed.Bytes);
    }

    [LinuxFact, System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task Export_IsReadableOnlyByItsOwner_AlsoInPlaceOfAReadableFile()
    {
        await using var server = Serve(Survivor);
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "all.ndjson");
        await File.WriteAllTextAsync(path, "old");
        await File.WriteAllTextAsync($"{path}.partial", "interrupted");
        File.SetUnixFileMode($"{path}.partial", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);

        (await Patient(server).RunAsync("export", path, "--from-survivor", "--overwrite")).Ends(ExitCode.Ok);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
    }

    [Fact]
    public async Task UnfinishedOutput_NeverLooksLikeAWholeExport()
    {
        using var output = new MemoryStream();

        var writer = new ExportWriter(ExportFrame.OfOne(store: null, "default"), asBase64: false);
        await Assert.ThrowsAsync<StoreException>(() => writer.WriteAsync(FailAsync(), output));

        Assert.EndsWith("\"}\n{\"end\":\"failed\"}\n", System.Text.Encoding.UTF8.GetString(output.ToArray()), StringComparison.Ordinal);

        async IAsyncEnumerable<TransferRecord> FailAsync()
        {
            yield return new TransferRecord(StoreKey.FromText("large"), new byte[100_000], ContentType: null);
            await Task.Yield();

            // A process that is killed now leaves a line without its closing brace.
            Assert.Equal((byte)'"', output.ToArray()[^1]);
            throw new StoreException(ErrorCode.Unavailable, "The store has failed.");
        }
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

    // The store has no majority.
    private static ScriptedServer Serve(string status) => new(request =>
        request.Target == "/v1/status" ? ScriptedReply.Of(200, status)
        : request.Target.Contains("consistency=uncommitted", StringComparison.Ordinal)
            ? ScriptedReply.Of(200, """{"items":[{"key":"b","revision":1,"size":1,"contentType":"x","value":"AA=="}],"next":null}""")
        : ScriptedReply.Problem(503, "unavailable", ("Retry-After", "1")));

    private static IEnumerable<string> KeysOf(IEnumerable<string> lines) =>
        lines.Skip(1).SkipLast(1).Select(line => System.Text.Json.JsonElement.Parse(line).GetProperty("key").GetString()!);
}
