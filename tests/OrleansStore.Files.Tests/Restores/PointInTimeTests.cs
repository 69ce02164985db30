using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Requests;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>The choice of a backup for a time, the periods of a list, and the status. The manifests are made up, and times are seconds after a start.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class PointInTimeTests : IDisposable
{
    private static readonly StoreId Lost = new(UInt128.MaxValue - 1);
    private static readonly StoreId Unrelated = new(UInt128.MaxValue / 3);

    private readonly RestoreScene _scene = new();
    private readonly MemoryBackupTarget _second = new();
    private readonly VirtualCluster _store;
    private readonly StoreId _own;
    private readonly DateTimeOffset _start;

    public PointInTimeTests()
    {
        var options = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["main"] = _scene.Target, ["second"] = _second } };
        _store = _scene.Start(datacenters: 1, buckets: 1, adapt: settings => settings with { Backup = options });
        var service = BackupService.Of(_store.RouterOf(1));
        _own = service.StoreId;
        _start = DateTimeOffset.FromUnixTimeSeconds(service.Time.GetUtcNow().ToUnixTimeSeconds()).AddDays(-2);
    }

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Find_ComparesTheCut_IgnoresRescues_AndReadsFewSummaries()
    {
        var ids = AddSeries(0, 2880, 30);
        Add(3015, summary => summary with { Id = summary.Id with { Sequence = 0 } });
        var reads = 0;
        _scene.Target.Before = (action, name) => Task.FromResult(reads += action == "read" && name.Contains("/manifests/", StringComparison.Ordinal) ? 1 : 0);

        Assert.Equal([ids[99], ids[100], ids[100]], [Find(2999.999), Find(3000), Find(3027)]);
        Assert.Equal(4, reads);
    }

    [Fact]
    public void Find_RefusesATimeThatNothingCovers_AndNamesTheNearestBackups()
    {
        var (first, second) = (Add(0), Add(86_400));

        Assert.Equal(first, Find(120));
        Refuse(-1, ErrorCode.NotFound, $"at or before .* nearest intact backup is {first}");
        Refuse(121, ErrorCode.NotFound, $"in the 2m before .* {first} .* {second}");
        Refuse(90_000, ErrorCode.NotFound, $"in the 2m before .* backup is {second}");
        Refuse(3 * 86_400, ErrorCode.NotFound, $"in the future.* {second}");

        Put($"{_own}/{Area.Schedule}", "3600 24h");
        Assert.Equal(first, Find(3720));
        Refuse(3721, ErrorCode.NotFound, "in the 62m before");
    }

    [Theory]
    [InlineData("is partial", ErrorCode.BackupDamaged), InlineData("is damaged", ErrorCode.BackupDamaged)]
    [InlineData("cannot be read", ErrorCode.BackupDamaged), InlineData("excludes the keyspace orders", ErrorCode.NotFound)]
    [InlineData("has no keyspace orders", ErrorCode.NotFound)]
    public void Find_NeverPassesOverAFlawedBackup(string flaw, ErrorCode code)
    {
        var (before, _, chosen, _, after) = (Add(0), AddFlawed(30, flaw), AddFlawed(60, flaw), AddFlawed(90, flaw), Add(120));

        Refuse(70, code, $"is {chosen} .* but it {flaw}. The nearest intact backups are {before} .* and {after} ", "orders");
    }

    [Fact]
    public void Find_AcceptsOnlyTheExclusionsOfTheSchedule_ForTheWholeStore()
    {
        var id = AddFlawed(0, "excludes the keyspace orders");
        Refuse(1, ErrorCode.NotFound, "but it excludes orders");
        Assert.Equal(id, Find(1, "default"));

        Put($"{_own}/{Area.Schedule}", "3600 24h");
        Put($"{_own}/excluded", "orders");
        Assert.Equal(id, Find(1));
    }

    [Fact]
    public void Find_UsesAnotherStore_OnlyIfItIsTheOnlyOneWithBackups()
    {
        var lost = Add(0, store: Lost);
        Assert.Equal(lost, Find(20));

        var unrelated = Add(10, store: Unrelated);
        Refuse(20, ErrorCode.PreconditionFailed, $"several other stores.* {unrelated} .* {lost} ");

        var own = Add(5);
        Assert.Equal(own, Find(20));
        Refuse(2, ErrorCode.NotFound, $"{own} .* the store {Lost} before that time is {lost} ");
    }

    [Fact]
    public void Find_ComparesAllTargets_AndDoesNotGuess_WhenOneHangs()
    {
        var (older, newer) = (Add(0), Add(10, target: _second));
        Assert.Equal([older, newer], [Find(5), Find(20)]);

        _second.Before = static (_, _) => new TaskCompletionSource().Task;

        Refuse(20, ErrorCode.PreconditionFailed, "The target second cannot be read");
        Assert.Equal(older, Find(20, target: "main"));
        Assert.Equal(ErrorCode.Unavailable, Assert.Throws<StoreException>(() => Find(20, target: "second")).Code);
    }

    [Fact]
    public void List_FoldsUnbrokenSeries_OfEachStore()
    {
        AddSeries(-40_000, 6, 3600);
        AddSeries(-3000, 10, 300);
        var day = AddSeries(0, 2880, 30);
        AddSeries(15, 6, 30, Lost);
        AddFlawed(86_400, "is partial");
        AddSeries(86_430, 5, 30);
        AddFlawed(86_580, "is damaged");
        AddSeries(86_610, 6, 30);
        Add(86_775, summary => summary with { Id = summary.Id with { Sequence = 0 } });
        AddSeries(86_790, 7, 30);
        AddSeries(87_060, 8, 30);

        var rows = List(limit: 100).Backups;

        Assert.Equal(
            "8x30 7x30 1 6x30 1 5x30 1 2880x30 6x30 10x300 1 1 1 1 1 1",
            string.Join(' ', rows.Select(static row => row.Period is { } period ? $"{period.Count}x{period.Every.TotalSeconds}" : "1")));
        Assert.Equal((day[^1], new BackupPeriod(day[0], _start, 2880, TimeSpan.FromSeconds(30), 28_800)), (rows[7].Id, rows[7].Period));
        Assert.Equal((false, true, 11), (List(limit: 16).HasMore, List(limit: 15).HasMore, List(limit: 11).Backups.Count));
    }

    [Fact]
    public void List_ReturnsTheNewestPeriod_WhenTheTargetIsTooSlowForAll()
    {
        var ids = AddSeries(0, 100, 30);
        _scene.Target.Before = (_, name) => name.EndsWith($"/{ids[10]}", StringComparison.Ordinal) ? new TaskCompletionSource().Task : Task.CompletedTask;

        var listed = List(limit: 100);

        Assert.Equal((ids[^1], 80, true), (Assert.Single(listed.Backups).Id, listed.Backups[0].Period!.Count, listed.HasMore));
    }

    [Fact]
    public void Status_HasTheNewestRestorableBackup_AndDoesNotHangWithATarget()
    {
        var (intact, _, _) = (Add(0), AddFlawed(30, "is damaged"), AddFlawed(60, "is partial"));
        _second.Before = static (_, _) => new TaskCompletionSource().Task;
        var began = _store.Now;

        var targets = _store.Execute(1, new GetBackupStatusRequest());

        Assert.Equal((intact, null), (targets[0].Restorable?.Id, targets[0].Error));
        Assert.NotNull(targets[1].Error);
        Assert.InRange(_store.Now - began, TimeSpan.Zero, TimeSpan.FromSeconds(2.5));
    }

    private ListedTarget List(int limit) => _store.Execute(1, new ListBackupsRequest("main", limit, isFolded: true))[0];

    private BackupId Find(double seconds, string? keyspace = null, string? target = null) =>
        _store.Execute(1, new FindBackupRequest(new WallTime(_start.AddSeconds(seconds).ToUnixTimeMilliseconds()), target, keyspace)).Backup.Id;

    private void Refuse(double seconds, ErrorCode code, string pattern, string? keyspace = null)
    {
        var refusal = Assert.Throws<StoreException>(() => Find(seconds, keyspace));
        Assert.Matches(pattern, refusal.Message);
        Assert.Equal(code, refusal.Code);
    }

    private void Put(string name, string text) => _scene.Target.Objects[name] = System.Text.Encoding.UTF8.GetBytes(text);

    private List<BackupId> AddSeries(int from, int count, int every, StoreId? store = null) =>
        [.. Enumerable.Range(0, count).Select(i => Add(from + (i * every), store: store))];

    private BackupId AddFlawed(int seconds, string flaw)
    {
        var id = Add(seconds, summary => flaw switch
        {
            "is partial" => summary with { Omissions = 1 },
            "excludes the keyspace orders" => summary with { Keyspaces = ["default"], Excluded = ["orders"] },
            "has no keyspace orders" => summary with { Keyspaces = ["default"] },
            _ => summary,
        });
        if (flaw is "is damaged" or "cannot be read")
        {
            Put($"{_own}/{(flaw == "is damaged" ? Area.Damaged : Area.Manifests)}/{id}", "altered");
        }

        return id;
    }

    // The run begins two seconds before its cut.
    private BackupId Add(int seconds, Func<BackupSummary, BackupSummary>? change = null, StoreId? store = null, MemoryBackupTarget? target = null)
    {
        var id = BackupId.Create(store ?? _own, _start.AddSeconds(seconds - 2), (ulong)(seconds + 100_000));
        var summary = new BackupSummary
        {
            Id = id, Store = store ?? _own, Base = id, Time = _start.AddSeconds(seconds), Keyspaces = ["default", "orders"], Records = 0, Bytes = 0,
            StoredBytes = 0, WrittenBytes = 10,
        };
        summary = change?.Invoke(summary) ?? summary;
        (target ?? _scene.Target).Objects[$"{summary.Store}/{Area.Manifests}/{summary.Id}"] =
            ManifestFormat.Encode(new BackupManifest(summary, 1, [], []), ObjectCodec.ForWriting(keys: null));
        return summary.Id;
    }
}
