using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>export and import against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class TransferTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Import_MakesWhatExportTook(bool asBase64)
    {
        var (from, to) = ($"from{asBase64}", $"to{asBase64}");
        using var store = real.Connect();
        var random = new SplitMix64(17);
        for (var i = 0; i < 300; i++)
        {
            var key = new StoreKey(NamespaceId.Default, new[] { (byte)random.Next(256), (byte)random.Next(256), (byte)i, (byte)(i >> 8) });
            var value = Enumerable.Range(0, random.Next(2000)).Select(_ => (byte)random.Next(256)).ToArray();
            (await store.Namespace(from).PutAsync(key, value, contentType: i % 2 == 0 ? "x/y" : null)).ThrowIfNotApplied();
        }

        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "all.ndjson");
        var exported = (await _ostore.RunAsync(
            ["export", path, "--namespace", from, "--output", "json", .. asBase64 ? ["--key-base64"] : Array.Empty<string>()])).Ends(ExitCode.Ok).Json;
        var imported = (await _ostore.RunAsync("import", path, "--namespace", to, "--expect", "300", "--output", "json")).Ends(ExitCode.Ok).Json;

        Assert.Equal(300, exported.GetProperty("records").GetInt32());
        Assert.Equal(exported.GetProperty("valueBytes").GetInt64(), imported.GetProperty("valueBytes").GetInt64());
        Assert.Equal(await AllAsync(store.Namespace(from)), await AllAsync(store.Namespace(to)));
        Assert.False(File.Exists(path + ".partial"));
    }

    [Fact]
    public async Task Export_GoesToStandardOutput_InsideOfItsRange()
    {
        (await _ostore.RunAsync("put", "x1/a", "1")).Ends(ExitCode.Ok);
        (await _ostore.RunAsync("put", "x1/b", "2")).Ends(ExitCode.Ok);

        var exported = (await _ostore.RunAsync("export", "--prefix", "x1/", "--start", "x1/a%00")).Ends(ExitCode.Ok);

        var line = Assert.Single(exported.Records);
        Assert.Matches("""^\{"key":"x1/b","revision":\d+,"contentType":"application/octet-stream","value":"Mg=="\}$""", line);
        Assert.Contains("exported 1 records with 1 bytes", exported.Errors);
    }

    [Fact]
    public async Task Import_KeepsTheEndOfARecord()
    {
        (await _ostore.RunAsync("put", "x9/a", "1", "--ttl", "2h")).Ends(ExitCode.Ok);
        var end = (await _ostore.RunAsync("get", "x9/a", "--output", "json")).Json.GetProperty("expires").GetString();
        var line = (await _ostore.RunAsync("export", "--prefix", "x9/a")).Ends(ExitCode.Ok).Output;

        (await ImportAsync(line.Replace("x9/a", "x9/b", StringComparison.Ordinal))).Ends(ExitCode.Ok);

        Assert.Equal(end, (await _ostore.RunAsync("get", "x9/b", "--output", "json")).Json.GetProperty("expires").GetString());
    }

    [Fact]
    public async Task Export_ReplacesNoFile_UnlessAsked()
    {
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "file");
        await File.WriteAllTextAsync(path, "precious");

        Assert.Contains("--overwrite", (await _ostore.RunAsync("export", path)).Ends(ExitCode.Usage).Errors);
        Assert.Equal("precious", await File.ReadAllTextAsync(path));
        (await _ostore.RunAsync("export", path, "--prefix", "x2/none", "--overwrite")).Ends(ExitCode.Ok);
        Assert.Empty((await File.ReadAllLinesAsync(path))[1..^1]);
    }

    [Fact]
    public async Task Import_LeavesRecordsAlone_WhenAsked()
    {
        (await _ostore.RunAsync("put", "x3/a", "old")).Ends(ExitCode.Ok);

        var tally = (await ImportAsync(Line("x3/a", "new") + Line("x3/b", "new"), "--if-absent", "--output", "json")).Ends(ExitCode.Ok).Json;

        Assert.Equal(1, tally.GetProperty("written").GetInt32());
        Assert.Equal(1, tally.GetProperty("existing").GetInt32());
        Assert.Equal("old", (await _ostore.RunAsync("get", "x3/a")).Output);
    }

    [Fact]
    public async Task Import_LetsTheLastLineOfAKeyWin_HoweverManyCallers()
    {
        var lines = string.Concat(Enumerable.Range(0, 200).Select(i => Line($"x4/{i % 4}", $"{i}")));

        (await ImportAsync(lines, "--callers", "64")).Ends(ExitCode.Ok);

        for (var key = 0; key < 4; key++)
        {
            Assert.Equal($"{196 + key}", (await _ostore.RunAsync("get", $"x4/{key}")).Output);
        }
    }

    [Fact]
    public async Task Import_WritesInBatches_AndKeepsTheFirstLineOfAKey_WithIfAbsent()
    {
        var prefix = TestKeys.Unique() + "/";
        var lines = string.Concat(Enumerable.Range(0, 1050).Select(i => Line($"{prefix}{i % 1000}", $"{i}")));

        var tally = (await ImportAsync(lines, "--if-absent", "--callers", "2", "--output", "json")).Ends(ExitCode.Ok).Json;

        using var store = real.Connect();
        var items = await store.ScanAsync(prefix).ToListAsync();
        Assert.Equal((1000, 50), (tally.GetProperty("written").GetInt32(), tally.GetProperty("existing").GetInt32()));
        Assert.Equal(1000, items.Count(item => item.Key.GetText() == prefix + item.GetText()));
        var entries = items.DistinctBy(item => (Placement.Hashing.KeyHash.Of(NamespaceId.Default, item.Key.Bytes.Span).BucketOf(new(16)), item.Revision));
        Assert.InRange(entries.Count(), 16, 900);
    }

    [Fact]
    public async Task Import_SkipsLines_AndCountsThem()
    {
        var tally = (await ImportAsync(
            Line("x5/a", "1") + "\n" + Line("x5/b", "2") + Line("x5/c", "3").TrimEnd(), "--skip", "2", "--output", "json", "--expect", "3"))
            .Ends(ExitCode.Ok).Json;

        Assert.Equal(3, tally.GetProperty("records").GetInt32());
        Assert.Equal(1, tally.GetProperty("skipped").GetInt32());
        (await _ostore.RunAsync("get", "x5/a")).Ends(ExitCode.NotFound);
        Assert.Equal("3", (await _ostore.RunAsync("get", "x5/c")).Output);
    }

    [Fact]
    public async Task Import_EndsWith1_WhenTheFileHoldsLessThanExpected() =>
        Assert.Contains("holds 1 records, not the 2", (await ImportAsync(Line("x6/a", "1"), "--expect", "2")).Ends(ExitCode.Failed).Errors);

    [Theory]
    [InlineData("garbage", "not JSON")]
    [InlineData("""{"key":"x","val""", "not JSON, or it is truncated")]
    [InlineData("""{"key":"x"}""", "no value")]
    [InlineData("""{"value":""}""", "no key")]
    [InlineData("""{"key":"x","keyBase64":"eA","value":""}""", "or has both")]
    [InlineData("""{"key":"x","value":"?"}""", "not base64")]
    [InlineData("""{"key":"x","value":"","ttl":1}""", "'ttl'")]
    [InlineData("""{"key":"x","value":"","contentType":"\ud800"}""", "not JSON")]
    [InlineData("""{"key":"x","value":"","\udc00":1}""", "not JSON")]
    public async Task Import_SaysWhichLineIsNone_AndWritesThoseBefore(string bad, string part)
    {
        var prefix = $"x7/{(uint)StoreKey.FromText(bad).GetHashCode()}";
        var failed = (await ImportAsync(Line($"{prefix}/a", "1") + Line($"{prefix}/b", "2") + bad + "\n" + Line($"{prefix}/c", "3"))).Ends(ExitCode.Failed);

        Assert.Contains("at line 3", failed.Errors);
        Assert.Contains(part, failed.Errors);
        Assert.Contains("--skip 3", failed.Errors);
        Assert.Equal("2", (await _ostore.RunAsync("get", $"{prefix}/b")).Output);
        (await _ostore.RunAsync("get", $"{prefix}/c")).Ends(ExitCode.NotFound);
    }

    // The first value is too large for the store, the second for a line.
    [Theory]
    [InlineData(1_100_000)]
    [InlineData(5_000_000)]
    public async Task Import_GetsPastABadRecord_WithTheAdvisedSkip(int valueBytes)
    {
        var prefix = TestKeys.Unique() + "/";
        var lines = string.Concat(Enumerable.Range(1, 80).Select(i => Line($"{prefix}{i}", new string('x', i == 60 ? valueBytes : 1))));

        var failed = await ImportAsync(lines);
        Assert.NotEqual((int)ExitCode.Ok, failed.Exit);
        Assert.Contains("--skip 60.", failed.Errors);
        (await ImportAsync(lines, "--skip", "60")).Ends(ExitCode.Ok);

        Assert.Equal(79, (await _ostore.RunAsync("scan", "--prefix", prefix, "--keys-only")).Lines.Length);
    }

    [Fact]
    public async Task Import_ShowsNoControlCharacters_OfAFile()
    {
        var failed = (await ImportAsync("""{"key":"x","value":"","\u001b[2J":1}""")).Ends(ExitCode.Failed);

        Assert.Contains(".[2J", failed.Errors);
        Assert.DoesNotContain("\u001b", failed.Errors);
    }

    [Fact]
    public async Task Import_TakesNoLineOfAnyLength()
    {
        var failed = (await ImportAsync(Line("x8/a", "1") + new string(' ', 5_000_000))).Ends(ExitCode.Failed);

        Assert.Contains("at line 2", failed.Errors);
        Assert.Contains("more than", failed.Errors);
    }

    [Fact]
    public async Task Import_SaysWhereToGoOn_WhenTheStoreFails()
    {
        // The server is too old for batches. The third put and those after it are refused.
        await using var server = new ScriptedServer(request => request.Target == "/v1/batch/put" ? ScriptedReply.Problem(404, "not-found")
            : request.Target.StartsWith("/v1/kv/", StringComparison.Ordinal) && request.Target[^1] >= '3'
            ? ScriptedReply.Problem(503, "disk-full", ("Retry-After", "1"))
            : ScriptedReply.Put(1));
        var lines = string.Concat(Enumerable.Range(1, 9).Select(i => Line($"k{i}", "v")));

        var failed = (await new Ostore(server.Address) { Time = new SteppedTime() }.RunAsync(
            Encoding.UTF8.GetBytes(lines), default, "import", "-", "--callers", "1", "--timeout", "300ms", "--output", "json"))
            .Ends(ExitCode.Unavailable);

        Assert.Contains("at line 3, k3", failed.Errors);
        Assert.Contains("--skip 2", failed.Errors);
        Assert.Equal("incomplete", failed.Json.GetProperty("status").GetString());
        Assert.Equal(2, failed.Json.GetProperty("doneLines").GetInt32());
        Assert.Equal(2, failed.Json.GetProperty("written").GetInt32());
    }

    [Fact]
    public async Task Import_Ends_WhenTheStoreFails_ThoughNoLineFollows()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Problem(403, "forbidden"));
        using var input = new OpenPipe(Encoding.UTF8.GetBytes(Line("a", "1")));

        var failed = (await new Ostore(server.Address).RunAsync(input, default, "import", "-").WaitAsync(TimeSpan.FromMinutes(1))).Ends(ExitCode.Forbidden);

        Assert.Contains("at line 1, a", failed.Errors);
        Assert.Contains("--skip 0", failed.Errors);
    }

    [Theory]
    [InlineData("import", "-")]
    [InlineData("put", "a", "-")]
    [InlineData("txn", "-")]
    public async Task ACommandThatWaitsForItsInput_Ends_WhenItIsCancelled(params string[] arguments)
    {
        using var input = new OpenPipe([]);
        using var cancelled = new CancellationTokenSource();

        var running = _ostore.RunAsync(input, cancelled.Token, arguments);
        await input.Waiting;
        await cancelled.CancelAsync();

        Assert.Contains("ancelled", (await running.WaitAsync(TimeSpan.FromMinutes(1))).Ends(ExitCode.Failed).Errors);
    }

    [Fact]
    public async Task Export_LeavesOnlyAFileThatImportRefuses_WhenTheStoreFails()
    {
        const string Page = """{"records":[{"key":"cut-off","revision":1,"contentType":"x","value":"AA==","flags":0}],"last":"cut-off"}""";
        await using var server = new ScriptedServer(request =>
            request.Method == "POST" ? ScriptedReply.Of(200, """{"id":"1","time":"2027-01-05T14:31:00Z"}""")
            : request.Target.StartsWith("/v1/exports/1?", StringComparison.Ordinal) && request.Method == "GET"
                ? ScriptedReply.Of(200, """{"buckets":1,"hasRecords":true,"hasFiles":false}""")
            : request.Target == "/v1/endpoints" ? ScriptedReply.Of(200, """{"store":"1","datacenter":"dc1","endpoints":[]}""")
            : request.Target.Contains("start=&end=&bucket=0", StringComparison.Ordinal) ? ScriptedReply.Of(200, Page)
            : ScriptedReply.Problem(503, "throttled", ("Retry-After", "1")));
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "part.ndjson");

        (await new Ostore(server.Address) { Time = new SteppedTime() }.RunAsync("export", path, "-k", "default", "--timeout", "300ms"))
            .Ends(ExitCode.Unavailable);

        Assert.False(File.Exists(path));
        Assert.Contains("has failed after 1 records", (await _ostore.RunAsync("import", path + ".partial")).Ends(ExitCode.Failed).Errors);
        (await _ostore.RunAsync("get", "cut-off")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task Progress_IsShownOnATerminal_AndNowhereElse()
    {
        var input = Encoding.UTF8.GetBytes(Line("x9/a", "1"));

        Assert.Empty((await _ostore.RunAsync(input, default, "import", "-")).Ends(ExitCode.Ok).Errors);
        Assert.Contains("importing", (await new Ostore(real.Addresses) { IsTerminal = true }.RunAsync(input, default, "import", "-")).Ends(ExitCode.Ok).Errors);
    }

    private static string Line(string key, string value) =>
        $$"""{"key":"{{key}}","value":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}}"}""" + "\n";

    private static async Task<List<string>> AllAsync(IStore store)
    {
        List<string> all = [];
        await foreach (var item in store.ScanAsync())
        {
            all.Add($"{item.Key} {item.ContentType} {Convert.ToHexString(item.Value.Span)}");
        }

        return all;
    }

    private Task<CliResult> ImportAsync(string lines, params string[] arguments) =>
        _ostore.RunAsync(Encoding.UTF8.GetBytes(lines), default, ["import", "-", .. arguments]);
}
