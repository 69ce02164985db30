using System.Text;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>Backups of a whole store.</summary>
[Trait("Category", "Integration")]
public sealed class BackupTests(ReplicatedStoreFixture own) : IClassFixture<ReplicatedStoreFixture>
{
    private readonly Ostore _ostore = new(own.Addresses);

    [Fact]
    public async Task Restore_BringsBackAKeyspace_WithItsPolicyAndTheMetadataOfItsRecords()
    {
        using var store = own.Connect();
        var policy = new KeyspacePolicy { Synchronous = ["dc1", "dc2"], Witness = "dc3", DefaultTimeToLive = TimeSpan.FromHours(1), QuotaBytes = 1_000_000 };
        var created = await store.CreateKeyspaceAsync("orders", new KeyspaceOptions { Buckets = 2, Primary = "dc2", Policy = policy });
        var orders = store.InKeyspace("orders");
        await RunAsync("put", "permanent", "1", "--ttl", "never", "-k", "orders");
        await RunAsync("put", "expiring", "2", "-k", "orders");
        await RunAsync("put", "in-default", "3");
        await RunAsync("put", "leased", "4", "--lease", (await RunAsync("lease", "grant", "--ttl", "10m", "-k", "orders")).Lines[0], "-k", "orders");
        (await PipeAsync("""{"then":[{"put":{"key":"flagged","text":"5","flags":42,"ttl":"never"}}]}""", "txn", "-", "-k", "orders")).Ends(ExitCode.Ok);
        var before = await orders.ScanAsync().Where(item => item.Lease is null).ToListAsync();

        var exported = await RunAsync("export");
        await store.DeleteKeyspaceAsync("orders");
        var imported = (await PipeAsync(exported.Output, "import", "-")).Ends(ExitCode.Ok);

        Assert.Contains(exported.Lines, line => line.StartsWith("""{"key":"in-default","revision":""", StringComparison.Ordinal));
        Assert.DoesNotContain("Left out", imported.Errors);
        Assert.Equal(created with { Id = 0 }, (await store.ListKeyspacesAsync()).Single(keyspace => keyspace.Name == "orders") with { Id = 0 });
        var after = await orders.ScanAsync().ToListAsync();
        Assert.InRange(after[2].ExpiresAt!.Value - DateTimeOffset.UtcNow, TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(10));
        Assert.Equal(1, after.RemoveAll(static item => item.Key.GetText() == "leased"));
        Assert.Equal([("expiring", true, 0u), ("flagged", false, 42u), ("permanent", false, 0u)], after.Select(Describe));
        Assert.Equal(before.Select(item => item.ExpiresAt), after.Select(item => item.ExpiresAt));
        Assert.True(after.Min(item => item.Revision) > before.Max(item => item.Revision));

        static (string, bool, uint) Describe(StoreItem item) => (Encoding.UTF8.GetString(item.Key.Bytes.Span), item.ExpiresAt is not null, item.Flags);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task GrowingKeyspace_IsExportedWith64Buckets_AndGrowsAfterItsImport(bool fromSurvivor)
    {
        using var store = own.Connect();
        await store.CreateKeyspaceAsync("growing", new KeyspaceOptions { BucketsInUse = 2 });
        await RunAsync("put", "a", "1", "-k", "growing");

        var exported = await RunAsync(fromSurvivor ? ["export", "--from-survivor"] : ["export"]);
        await store.DeleteKeyspaceAsync("growing");
        (await PipeAsync(exported.Output, "import", "-", "--from", "growing")).Ends(ExitCode.Ok);

        Assert.Contains("""{"name":"growing","buckets":64,"primary":"ring"}""", exported.Lines[0]);
        var imported = (await store.ListKeyspacesAsync()).Single(static keyspace => keyspace.Name == "growing");
        Assert.Equal((64, 1, "1"), (imported.Buckets, imported.BucketsInUse, (await RunAsync("get", "a", "-k", "growing")).Lines[0]));
        await store.DeleteKeyspaceAsync("growing");
    }

    [Fact]
    public async Task FencingTokens_Rise_AfterEachRestoreOfAnEmptyExport_IntoAnotherNumberOfBuckets()
    {
        using var store = own.Connect();
        await RunAsync("keyspace", "create", "jobs", "--buckets", "1");
        await TakeLockAsync();
        var fence = await TakeLockAsync();
        var exported = await RunAsync("export", "-k", "jobs");
        Assert.Empty(exported.Records);

        foreach (var buckets in new[] { "4", "2" })
        {
            await store.DeleteKeyspaceAsync("jobs");
            await RunAsync("keyspace", "create", "jobs", "--buckets", buckets);
            (await PipeAsync(exported.Output, "import", "-", "-k", "jobs")).Ends(ExitCode.Ok);
            var next = await TakeLockAsync();
            Assert.True(next > fence, $"The fencing token was {fence} and is now {next}.");
            fence = next;
        }

        async Task<ulong> TakeLockAsync()
        {
            await using var held = await store.InKeyspace("jobs").AcquireLockAsync("job");
            return held.Token.Fence.Value;
        }
    }

    [Fact]
    public async Task Watch_Continues_AcrossAnImport()
    {
        using var store = own.Connect();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var watch = store.WatchAsync(WatchRequest.ForKey(StoreKey.FromText("watched")), timeout.Token).GetAsyncEnumerator();
        await watch.MoveNextAsync();
        await RunAsync("put", "watched", "1");
        Assert.Equal("1"u8.ToArray(), await NextValueAsync());

        (await PipeAsync("""{"key":"watched","revision":1,"text":"2"}""", "import", "-")).Ends(ExitCode.Ok);

        Assert.Equal("2"u8.ToArray(), await NextValueAsync());

        async Task<byte[]> NextValueAsync()
        {
            while (await watch.MoveNextAsync() && watch.Current.Kind == WatchEventKind.Progress)
            {
            }

            return Assert.Single(watch.Current.Changes!.Changes).Record!.Value.ToArray();
        }
    }

    [Fact]
    public async Task Import_KeepsALeaseThatStillExists_AndLeavesOutExpiredRecords()
    {
        var lease = (await RunAsync("lease", "grant", "--ttl", "10m")).Lines[0];
        await RunAsync("put", "meta/old", "newer");
        var lines = $$"""
            {"key":"meta/leased","lease":"{{lease}}","text":"1"}
            {"key":"meta/old","expires":"2001-01-01T00:00:00Z","text":"older"}
            """;

        Assert.Contains("1 records that have expired", (await PipeAsync(lines, "import", "-")).Ends(ExitCode.Ok).Errors);

        Assert.Equal("1", (await RunAsync("get", "meta/leased")).Output);
        await RunAsync("lease", "revoke", lease);
        await Until.TrueAsync("the record ends with its lease", async () => (await _ostore.RunAsync("get", "meta/leased")).Exit == (int)ExitCode.NotFound);
        Assert.Equal("newer", (await RunAsync("get", "meta/old")).Output);
    }

    [Fact]
    public async Task PolicyOfDefault_IsExported_AndAnImportReportsTheDifference()
    {
        (await RunAsync("keyspace", "set", "default", "--history", "1h")).Ends(ExitCode.Ok);
        var export = (await RunAsync("export", "-", "--prefix", "none/")).Ends(ExitCode.Ok).Output;
        Assert.DoesNotContain("keeps its settings", (await PipeAsync(export, "import", "-")).Ends(ExitCode.Ok).Errors);

        (await RunAsync("keyspace", "set", "default", "--history", "none")).Ends(ExitCode.Ok);

        Assert.Matches("default exists and keeps its settings .*history=1h", (await PipeAsync(export, "import", "-")).Ends(ExitCode.Ok).Errors);
    }

    [Fact]
    public async Task Import_CreatesNothing_IfAPolicyNamesAnUnknownDatacenter()
    {
        var file = Backup(
            """{"name":"near","buckets":1},{"name":"far","buckets":1,"primary":"paris","history":"1h"}""", """{"keyspace":"far","key":"a","text":"1"}""");

        Assert.Contains("far needs paris", (await PipeAsync(file, "import", "-")).Ends(ExitCode.Failed).Errors);
        Assert.DoesNotContain("near", (await RunAsync("keyspace", "list")).Output);

        Assert.Contains("default placement", (await PipeAsync(file, "import", "-", "--default-placement")).Ends(ExitCode.Ok).Errors);
        Assert.Equal("1", (await RunAsync("get", "a", "-k", "far")).Output);
        Assert.Contains("far exists and keeps its settings", (await PipeAsync(file, "import", "-")).Ends(ExitCode.Ok).Errors);
    }

    [Fact]
    public async Task Import_LoadsAKeyspaceThatWasOverItsQuota()
    {
        string[] records = [.. Enumerable.Range(0, 40).Select(i => $$"""{"keyspace":"full","key":"{{i}}","text":"{{new string('x', 1000)}}"}""")];

        (await PipeAsync(Backup("""{"name":"full","buckets":1,"quotaBytes":2000}""", records), "import", "-")).Ends(ExitCode.Ok);

        using var store = own.Connect();
        var full = await store.MeasureKeyspaceAsync("full");
        Assert.Equal((40, 2000), (full.Usage!.Value.Records, full.Policy.QuotaBytes!.Value));
    }

    [Fact]
    public async Task Import_NeverMixesKeyspaces()
    {
        var file = Backup(
            """{"name":"one","buckets":1},{"name":"two","buckets":1}""",
            """{"keyspace":"one","key":"a","text":"1"}""",
            """{"keyspace":"two","key":"a","text":"2"}""");

        Assert.Contains("Choose one with --from", (await PipeAsync(file, "import", "-", "-k", "copy")).Ends(ExitCode.Failed).Errors);
        Assert.Contains("no keyspace three", (await PipeAsync(file, "import", "-", "--from", "three")).Ends(ExitCode.Failed).Errors);
        Assert.Contains("Left out 1 records of two", (await PipeAsync(file, "import", "-", "-k", "one")).Ends(ExitCode.Ok).Errors);
        (await PipeAsync(file, "import", "-", "--from", "two", "-k", "copy", "--skip", "2")).Ends(ExitCode.Ok);
        var recordsOnly = string.Join('\n', file.Split('\n')[1..3]);
        Assert.Contains("Choose one with --from", (await PipeAsync(recordsOnly, "import", "-", "-k", "one")).Ends(ExitCode.Failed).Errors);

        Assert.Equal(("1", "2"), ((await RunAsync("get", "a", "-k", "one")).Output, (await RunAsync("get", "a", "-k", "copy")).Output));
        (await _ostore.RunAsync("get", "a", "-k", "two")).Ends(ExitCode.NotFound);
    }

    [Theory]
    [InlineData(1, "The export wrote 2 records, but the file holds 1")]
    [InlineData(3, "The export is truncated")]
    public async Task Import_Fails_IfALineIsMissing(int missing, string message)
    {
        var lines = Backup("""{"name":"cut","buckets":1}""", """{"key":"cut/a","text":"1"}""", """{"key":"cut/b","text":"1"}""").Split('\n');
        var file = string.Join('\n', lines.Where((_, index) => index != missing));

        Assert.Contains(message, (await PipeAsync(file, "import", "-")).Ends(ExitCode.Failed).Errors);
        (await PipeAsync(file, "import", "-", "--allow-partial")).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task Import_Fails_IfTheClockIsBehindTheExport()
    {
        const string line = """{"key":"future","revision":9000000000000000,"text":"1"}""";

        Assert.Contains("revisions would fall", (await PipeAsync(line, "import", "-")).Ends(ExitCode.Failed).Errors);
        (await PipeAsync(line, "import", "-", "--no-advance-revisions")).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task Import_Fails_IfTheStoreCannotAdvanceItsRevisions()
    {
        await using var server = new ScriptedServer(request =>
            request.Target.StartsWith("/v1/revisions", StringComparison.Ordinal) ? ScriptedReply.Problem(503, "not-upgraded")
            : request.Target.StartsWith("/v1/keyspaces", StringComparison.Ordinal) ? ScriptedReply.Problem(404, "not-found")
            : ScriptedReply.Put(1));

        var imported = await new Ostore(server.Address).RunAsync("""{"key":"a","revision":7,"text":"1"}"""u8.ToArray(), default, "import", "-");

        Assert.Contains("--no-advance-revisions", imported.Ends(ExitCode.Failed).Errors);
        Assert.StartsWith("imported 0 records", imported.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Definition_IsReadFromTheStatus_WithEverySetting()
    {
        var policy = new KeyspacePolicy
        {
            Synchronous = ["dc1", "dc2"],
            Asynchronous = ["dc4"],
            Witness = "dc3",
            Acknowledge = Acknowledgement.AllSynchronous,
            Reads = ReadPolicy.Local,
            DefaultTimeToLive = TimeSpan.FromMilliseconds(1500),
            History = TimeSpan.FromDays(2),
            HistoryBytes = 1 << 20,
            QuotaBytes = 1L << 40,
            QuotaRequests = 7,
        };

        var definition = KeyspaceDefinition.Of(new KeyspaceHealthEntry("orders", 1, 4, "dc1", "active", policy.ToString(), 0, 0, []));

        Assert.Equal(new KeyspaceDefinition("orders") { Buckets = 4, Primary = "dc1", Policy = policy }, definition);
        Assert.Equal(64, KeyspaceDefinition.Of(new KeyspaceHealthEntry("orders", 1, 1, "ring", "active", "", 0, 0, [], Grows: true)).Buckets);
    }

    private static string Backup(string keyspaces, params string[] records) => string.Join('\n', [
        $$$"""{"export":{"version":1,"keyspaces":[{"name":"default","empty":true},{{{keyspaces}}}]}}""",
        .. records,
        $$$"""{"end":{"records":{{{records.Length}}} }}""",
    ]);

    private async Task<CliResult> RunAsync(params string[] arguments) => (await _ostore.RunAsync(arguments)).Ends(ExitCode.Ok);

    private Task<CliResult> PipeAsync(string input, params string[] arguments) => _ostore.RunAsync(Encoding.UTF8.GetBytes(input), default, arguments);
}
