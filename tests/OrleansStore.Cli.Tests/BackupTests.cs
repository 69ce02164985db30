using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Cli.Backups;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;
using OrleansStore.Contract;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore backup</c>, through the client library and HTTP to a real datacenter that writes to a folder.</summary>
[Trait("Category", "Integration")]
public sealed class BackupTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Backups => Path.Combine(_folder.Path, "backups");

    private string KeyFile => Path.Combine(_folder.Path, "backup.key");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task RestoreOfAPrefix_ThatWouldReplaceItsOwnKeyspace_AdvisesWhatWorks()
    {
        await new Ostore().RunAsync("encryption", "new-key", KeyFile);
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        (await ostore.RunAsync("keyspace", "create", "shop", "--buckets", "1")).Ends(ExitCode.Ok);
        (await ostore.RunAsync("put", "orders/1", "piano", "--keyspace", "shop")).Ends(ExitCode.Ok);
        var id = Assert.Single((await ostore.RunAsync("backup", "create")).Ends(ExitCode.Ok).Lines);
        string[] restore = ["restore", id, "--keyspace", "shop", "--prefix", "orders/"];

        var refused = await ostore.RunAsync([.. restore, "--replace"]);

        Assert.Contains("--as NAME", refused.Errors);
        (await ostore.RunAsync([.. restore, "--as", "before"])).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task DefaultKeyspace_IsRestoredInPlace_OnlyWithReplace()
    {
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        (await ostore.RunAsync("put", "order", "piano")).Ends(ExitCode.Ok);
        var id = Assert.Single((await ostore.RunAsync("backup", "create")).Ends(ExitCode.Ok).Lines);
        (await ostore.RunAsync("put", "order", "flute")).Ends(ExitCode.Ok);

        Assert.Contains("Add --replace", (await ostore.RunAsync("restore", id)).Errors);
        (await ostore.RunAsync("restore", id, "--replace")).Ends(ExitCode.Ok);

        Assert.Equal("piano", Assert.Single((await ostore.RunAsync("get", "order")).Lines));
    }

    [Fact]
    public async Task Exclusion_BelongsToTheTarget_UntilItIsEnded()
    {
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        string[] schedule = ["backup", "schedule", "main", "--every", "1h", "--keep", "24h"];
        (await ostore.RunAsync("keyspace", "create", "patients", "--buckets", "1")).Ends(ExitCode.Ok);
        (await ostore.RunAsync([.. schedule, "--exclude", "patients"])).Ends(ExitCode.Ok);
        Assert.Equal(["default"], await SaveAsync("create"));

        Assert.Contains("without patients", (await ostore.RunAsync(schedule)).Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
        (await ostore.RunAsync("backup", "schedule", "main", "--off")).Ends(ExitCode.Ok);
        Assert.Equal(["default"], await SaveAsync("create"));
        Assert.Equal(["default"], await SaveAsync("rescue"));

        (await ostore.RunAsync([.. schedule, "--exclude-none"])).Ends(ExitCode.Ok);
        Assert.Equal(["default", "patients"], await SaveAsync("create"));

        async Task<IEnumerable<string?>> SaveAsync(string command)
        {
            var id = (await ostore.RunAsync("backup", command, "--output", "json")).Ends(ExitCode.Ok).Json.GetProperty("backup").GetString()!;
            var shown = await ostore.RunAsync("backup", "show", id, "--output", "json");
            return shown.Json.GetProperty("keyspaces").EnumerateArray().Select(static keyspace => keyspace.GetProperty("name").GetString());
        }
    }

    [Fact]
    public async Task Exports_RefuseToLeaveOutFiles_UnlessOnlyRecordsAreWanted()
    {
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        (await ostore.RunAsync("put", "invoices/17", "issued")).Ends(ExitCode.Ok);
        (await ostore.RunAsync("80 euros"u8.ToArray(), CancellationToken.None, "file", "put", "-", "invoices/17.txt")).Ends(ExitCode.Ok);
        var id = Assert.Single((await ostore.RunAsync("backup", "create")).Ends(ExitCode.Ok).Lines);

        foreach (var export in (string[][])[["export"], ["backup", "export", id], ["backup", "export", id, "--from", Backups]])
        {
            Assert.Contains("--records-only", (await ostore.RunAsync(export)).Ends(ExitCode.Failed).Errors, StringComparison.Ordinal);
            Assert.Empty((await ostore.RunAsync([.. export, "--prefix", "invoices/"])).Ends(ExitCode.Failed).Bytes);
            Assert.Single((await ostore.RunAsync([.. export, "--records-only"])).Ends(ExitCode.Ok).Records);
            (await ostore.RunAsync([.. export, "--prefix", "orders/"])).Ends(ExitCode.Ok);
        }
    }

    [Fact]
    public async Task DeletedPrefix_ComesBackFromAnEncryptedBackup_WithOrWithoutAStore()
    {
        await new Ostore().RunAsync("encryption", "new-key", KeyFile);
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        (await ostore.RunAsync("put", "orders/%FF 1", "piano", "--ttl", "1h")).Ends(ExitCode.Ok);
        (await ostore.RunAsync("put", "other", "x")).Ends(ExitCode.Ok);
        var expected = (await ostore.RunAsync("export", "--prefix", "orders/")).Output;
        var id = Assert.Single((await ostore.RunAsync("backup", "create")).Ends(ExitCode.Ok).Lines);
        (await ostore.RunAsync("del", "orders/%FF 1")).Ends(ExitCode.Ok);

        var exported = (await ostore.RunAsync("backup", "export", id, "--prefix", "orders/%FF")).Ends(ExitCode.Ok);
        var offline = await new Ostore().RunAsync("backup", "export", id, "--prefix", "orders/", "--from", Backups, "--backup-key-file", KeyFile);
        (await ostore.RunAsync(exported.Bytes, CancellationToken.None, "import", "-", "--if-absent")).Ends(ExitCode.Ok);

        Assert.Equal([expected, expected], [exported.Output, offline.Ends(ExitCode.Ok).Output]);
        Assert.Equal("piano", (await ostore.RunAsync("get", "orders/%FF 1")).Output.Trim());
        Assert.Contains("no key was given", (await new Ostore().RunAsync("backup", "verify", id, "--from", Backups)).Errors, StringComparison.Ordinal);
        Assert.Contains(id, (await new Ostore().RunAsync("backup", "list", "--from", Backups)).Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
        (await ostore.RunAsync("backup", "export", id, "--keyspace", "none")).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task Damage_IsFoundAndShown_AndTheNextBackupIsIntact()
    {
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        await ostore.RunAsync("put", "a", "1");
        var first = (await ostore.RunAsync("backup", "create", "main", "-o", "json")).Json.GetProperty("backup").GetString()!;
        (await ostore.RunAsync("backup", "verify", first)).Ends(ExitCode.Ok);
        await File.AppendAllTextAsync(Assert.Single(Directory.GetFiles(Backups, "1", SearchOption.AllDirectories)), "x");

        (await new Ostore().RunAsync("backup", "verify", first, "--from", Backups)).Ends(ExitCode.Failed);
        Assert.Contains("is damaged", (await ostore.RunAsync("backup", "verify", first)).Ends(ExitCode.Failed).Errors, StringComparison.Ordinal);
        (await ostore.RunAsync("backup", "delete", first)).Ends(ExitCode.Failed);
        var second = (await ostore.RunAsync("backup", "create")).Lines[0];
        (await ostore.RunAsync("backup", "verify", second)).Ends(ExitCode.Ok);

        Assert.Equal(["verified", "DAMAGED"], (await ostore.RunAsync("backup", "list")).Lines[^2..].Select(line => line.Split(' ')[^1]));
        Assert.Contains("full backup", (await ostore.RunAsync("backup", "show", second)).Output, StringComparison.Ordinal);
        (await ostore.RunAsync("backup", "prune")).Ends(ExitCode.Usage);
        Assert.DoesNotContain($"Deleted {first}.", (await ostore.RunAsync("backup", "prune", "--keep", "7d,4w")).Ends(ExitCode.Ok).Lines);
        Assert.Contains($"Would delete {first}.", (await ostore.RunAsync("backup", "prune", "--keep", "0h", "--dry-run")).Lines);
        Assert.Contains($"Deleted {first}.", (await ostore.RunAsync("backup", "prune", "--keep", "0h")).Lines);
        (await ostore.RunAsync("backup", "show", first)).Ends(ExitCode.NotFound);
    }

    [Fact]
    public async Task Client_SchedulesBackups_AndFindsItsOperationAtAnotherEndpoint()
    {
        await using var east = await StartAsync("east");
        await using var west = await StartAsync("west");
        using var store = Connect(east.Address);
        using var both = Connect(west.Address, east.Address);

        await store.Backups.SetScheduleAsync("main", TimeSpan.FromHours(1), "14d, 24h");
        await Until.TrueAsync("a backup is verified", async () => (await store.Backups.ListAsync()).Backups is [{ Verified: not null }]);
        var done = await both.Backups.WaitAsync(await store.Backups.CreateAsync());

        var list = await store.Backups.ListAsync(limit: 1);
        Assert.Equal((TimeSpan.FromHours(1), "24h,14d", true), (list.Targets[0].Every, list.Targets[0].Keep, list.HasMore));
        Assert.True((await store.Backups.GetAsync(done.Backup!)).IsOwn);
        using var other = Connect(west.Address);
        Assert.Equal(ErrorCode.Unsafe, (await Assert.ThrowsAsync<StoreException>(async () => await other.Backups.DeleteAsync(done.Backup!))).Code);
        Assert.Contains("no schedule", (await new Ostore(east.Address).RunAsync("backup", "schedule", "main", "--off")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Time_SelectsABackup_ForRestoreAndExport_AndTheStatusShowsItsAge()
    {
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        using var store = Connect(datacenter.Address);
        Assert.Matches(@"(?m)^main +1d +- +none", (await ostore.RunAsync("status")).Output);
        await ostore.RunAsync("put", "a", "right");
        var good = await store.Backups.GetAsync((await ostore.RunAsync("backup", "create")).Lines[0]);
        await ostore.RunAsync("put", "a", "wrong");
        var bad = await store.Backups.GetAsync((await ostore.RunAsync("backup", "create")).Lines[0]);
        var (time, at) = (bad.Time.AddMilliseconds(-1), $"{bad.Time.AddMilliseconds(-1).ToOffset(TimeSpan.FromHours(2)):O}");

        var restored = (await ostore.RunAsync("restore", "--at", at, "--keyspace", "default", "--as", "before")).Ends(ExitCode.Ok);
        var started = await store.Backups.RestoreAtAsync(time, new RestoreOptions { Keyspace = "default", NewName = "again" });

        Assert.Contains($"Using the backup {good.Id} in main, taken at ", restored.Errors, StringComparison.Ordinal);
        Assert.Equal("right", (await ostore.RunAsync("get", "a", "--keyspace", "before")).Output.Trim());
        Assert.Contains($"is {good.Id}, taken at", (await store.Backups.WaitAsync(started)).Notes[0], StringComparison.Ordinal);
        Assert.Equal(
            (await ostore.RunAsync("backup", "export", good.Id)).Output,
            (await ostore.RunAsync("backup", "export", "--at", at)).Ends(ExitCode.Ok).Output);
        Assert.Equal(bad.Id, (await store.Backups.FindAsync(bad.Time)).Id);
        Assert.Contains(good.Id, (await ostore.RunAsync("restore", "--at", "2020-01-01T00:00:00Z")).Ends(ExitCode.NotFound).Errors, StringComparison.Ordinal);
        (await ostore.RunAsync("restore", good.Id, "--at", at)).Ends(ExitCode.Usage);
        (await ostore.RunAsync("restore", "--abort", "--at", at)).Ends(ExitCode.Usage);
        Assert.Matches($@"(?m)^main +1d +\d+[sm] +{bad.Id}", (await ostore.RunAsync("status")).Output);
        Assert.NotNull((await store.Backups.ListPeriodsAsync()).Targets[0].RestorableAge);
    }

    [Fact]
    public async Task FullBackup_WritesEverythingAgain_AndIsFoundByATimeWithNineDecimals()
    {
        await using var datacenter = await StartAsync("east");
        var ostore = new Ostore(datacenter.Address);
        await ostore.RunAsync("put", "a", "1");
        (await ostore.RunAsync("backup", "create")).Ends(ExitCode.Ok);

        var id = (await ostore.RunAsync("backup", "create", "--full")).Ends(ExitCode.Ok).Lines[0];

        var backup = (await ostore.RunAsync("backup", "show", id, "-o", "json")).Json.GetProperty("backup");
        Assert.Equal(backup.GetProperty("storedBytes").GetInt64(), backup.GetProperty("writtenBytes").GetInt64());
        var time = backup.GetProperty("time").GetString()!.Replace("Z", "999999z", StringComparison.Ordinal);
        Assert.Contains(id, (await ostore.RunAsync("backup", "export", "--at", time)).Ends(ExitCode.Ok).Errors, StringComparison.Ordinal);
        (await ostore.RunAsync("backup", "prune", "--keep", "0h", "--trust-clock")).Ends(ExitCode.Ok);
        var daily = (await ostore.RunAsync("backup", "schedule", "main", "--every", "5m", "--keep", "7d")).Ends(ExitCode.Ok);
        Assert.Contains("keep 24h,7d,", daily.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void List_ShowsAPeriodInOneRow()
    {
        var period = new BackupPeriodEntry("first", new WallTime(0), 2880, TimeSpan.FromSeconds(30), 3_000_000);
        var newest = new BackupEntry("last", "main", "s", true, new WallTime(86_370_000), true, false, [], 7, 1, 1, 1, Period: period);

        Assert.Matches(
            @"(?m)^last +main +7 .* 3 MB +complete +2880 backups, every 30s, from 1970-01-01T00:00:00.000Z to 1970-01-01T23:59:30.000Z$",
            string.Join('\n', BackupText.List(new BackupsAnswer([new("main", "file:x")], [newest]))));
    }

    [Theory]
    [InlineData("schedule main --every 9s --keep 1d"), InlineData("export"), InlineData("export --at 2027-01-05T14:31:00Z --from .")]
    [InlineData("schedule main --every 1h"), InlineData("schedule main --off --keep 1d"), InlineData("prune --keep 30"), InlineData("create --keyspace a")]
    [InlineData("verify x --from ."), InlineData("verify x --backup-key-file k"), InlineData("list --from missing"), InlineData("list --from . --target a")]
    public async Task Mistake_IsRefused_BeforeAnythingIsSent(string arguments) =>
        (await new Ostore(new Uri($"http://127.0.0.1:{FreePorts.Take()}")).RunAsync(["backup", .. arguments.Split(' ')])).Ends(ExitCode.Usage);

    private static HttpStore Connect(params Uri[] endpoints) =>
        new(new StoreClientOptions { Endpoints = [.. endpoints], LearnsEndpoints = false, Timeout = TimeSpan.FromMinutes(1) });

    private async Task<HostedDatacenter> StartAsync(string name)
    {
        var datacenter = await HostedDatacenter.StartAsync(new EmbeddedOptions
        {
            Datacenter = name,
            Peers = new Dictionary<string, PeerEndpoint> { [name] = new("127.0.0.1", FreePorts.Take()) },
            DataDirectory = Path.Combine(_folder.Path, "data"),
            BucketCount = 2,
            Backup = new BackupOptions
            {
                Targets = new Dictionary<string, IBackupTarget> { ["main"] = new FolderBackupTarget(Directory.CreateDirectory(Backups).FullName) },
                Keys = File.Exists(KeyFile) ? BackupKeyFile.Read(KeyFile) : null,
            },
        });
        return datacenter;
    }
}
