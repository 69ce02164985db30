using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Backup.Schedules;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Tests.Splits;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using OrleansStore.TestKit.Backups;
using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Backups that save only the changes of a bucket.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class LayeredBackupTests : IDisposable
{
    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Theory, InlineData(1, true), InlineData(2, true), InlineData(3, false)]
    public void Backup_EqualsAFullOneOfItsCut_AfterAnyChanges(int seed, bool isFrequent)
    {
        var store = _scene.Start(buckets: 2);
        var changes = new RandomChanges(store, new Random(seed));
        var backups = new TestBackups { Options = new() { IsFrequent = isFrequent, MaxLayerShare = 5 } };
        var (layered, prepared) = (0, 0);
        for (var round = 0; round < 30; round++)
        {
            changes.MakeSome();
            if (round == 15)
            {
                store.Split(4);
            }

            var moving = isFrequent ? changes.BeginMoves() : null;
            var (backup, full) = store.Run(1, () => backups.TakeWithFullAsync(store[1]));
            _ = moving is null ? null : store.Finish(moving);

            Assert.Empty(backup.MissingIn(full));
            Assert.Empty(full.MissingIn(backup));
            layered += backup.Layers > 0 ? 1 : 0;
            prepared += backup.Buckets.Any(static bucket => bucket is { Layers: not null, Basis.PreparedKeys: not null }) ? 1 : 0;
        }

        Assert.InRange(layered, 20, 29);
        Assert.InRange(prepared, isFrequent ? 3 : 0, 30);
    }

    [Theory, InlineData(1), InlineData(2)]
    public void EveryListedBackup_Restores_WhileRunnersAreKilledAndBackupsArePruned(int seed)
    {
        var (store, random) = (_scene.Start(buckets: 2), new Random(seed));
        store.Fill(200);
        store.Execute(1, new SetScheduleRequest("only", new BackupSchedule(BackupSchedule.MinEvery, Retention.Parse("1h"))));
        List<List<string>> states = [store.List()];
        for (var round = 0; round < 30; round++)
        {
            var key = $"key-{random.Next(220)}";
            store.Commit(Transaction.Of(random.Next(3) == 0 ? Operation.Delete(StoreKey.FromText(key)) : PutOf(key, $"round {round}")));
            states.Add(store.List());
            StartOperationAndKill(store, random);
            Assert.All(ListBackups(store), id => Assert.Contains(Read(store, id), states));
        }

        var listed = ListBackups(store);
        Assert.Contains(listed, id => store.Execute(1, new GetBackupRequest(id, null)).Manifest.Keyspaces[0].Buckets[0].Layers is not null);
        store.Execute(1, new SetScheduleRequest("only", schedule: null));
        foreach (var (i, id) in listed.Index())
        {
            store.Restore(new RestoreSpec(id) { Keyspace = "default", As = $"copy{i}" });
            Assert.Equal(Read(store, id), store.List($"copy{i}"));
        }
    }

    [Theory, InlineData(1, 3), InlineData(2, 1)]
    public void EveryListedBackup_Restores_WhileTheTargetFailsRestoresRunAndClocksJump(int seed, int datacenters) => RunWithTroubles(seed, datacenters);

    [Fact, Trait("Category", "Long")]
    public void EveryListedBackup_Restores_WithTheTroublesOfManySeeds()
    {
        for (var seed = 3; seed < 23; seed++)
        {
            using var test = new LayeredBackupTests();
            test.RunWithTroubles(seed, datacenters: 1 + (seed % 2 * 2));
        }
    }

    [Fact]
    public void Backup_ReadsAndWritesOnlyTheChanges_AndItsFilesRestore()
    {
        var store = StartWithSchedule(records: 3000);
        store.Put(1, "kept", ClusterCalls.RandomBytes(5000));
        store.Put(1, "replaced", ClusterCalls.RandomBytes(6000));
        var first = store.TakeBackup();
        store.Put(1, "replaced", ClusterCalls.RandomBytes(7000));
        store.Commit(Transaction.Of(Operation.Delete(StoreKey.FromText("key-7"))));

        var (second, summary) = TakeWithSummary(store);

        Assert.InRange(summary.WrittenBytes, 7000, 9000);
        Assert.Equal(first, summary.Parent);
        store.Restore(new RestoreSpec(second) { Keyspace = "default", As = "copy" });
        Assert.Equal(store.List(), store.List("copy"));
        Assert.Null(store.Get("key-7", "copy"));
        Assert.All(["kept", "replaced"], path => Assert.Equal(store.Read(1, path), store.Read(1, path, "copy")));
    }

    [Fact]
    public void Backup_FindsTheChanges_BehindManyPagesOfOtherChanges()
    {
        var store = StartWithSchedule(records: 1000, buckets: 1);
        for (var i = 0; i < 5000 / StoreLimits.MaxOperations; i++)
        {
            store.Fill(StoreLimits.MaxOperations);
        }

        store.Write("key-999", "last");
        var id = store.TakeBackup();

        Assert.Single(store.Execute(1, new GetBackupRequest(id, null)).Manifest.Keyspaces[0].Buckets[0].Layers!);
        Assert.Contains("key-999=last", Read(store, id));
    }

    [Fact]
    public void Backup_CopiesWholeAndNamesTheKeyspace_WhenItsHistoryIsTooShort()
    {
        var store = StartWithSchedule(records: 500, buckets: 1);
        store.PutKeyspace(new KeyspaceWish("default") { Policy = new KeyspacePolicy { HistoryBytes = 65_536 } });
        List<IReadOnlyList<string>?> named = [];
        for (var round = 0; round < 2; round++)
        {
            store.Commit(Transaction.Of(Operation.Delete(StoreKey.FromText($"key-{round}"))));
            store.Write("large", new string('x', 300_000));
            store.Write("large", "small");
            var (id, summary) = TakeWithSummary(store);
            Assert.Equal(store.List(), Read(store, id));
            named.Add(summary.ShortHistory);
        }

        Assert.Equal([null, ["default"]], named);
    }

    [Fact]
    public void DamagedLayer_FailsTheRunThatNeedsIt_AndTheNextBackupIsWhole()
    {
        var store = StartWithSchedule(records: 100, buckets: 1);
        store.Write("key-50", "changed");
        var damaged = store.TakeBackup();
        _scene.Target.Objects.Single(each => each.Key.Contains($"/chunks/{damaged}/", StringComparison.Ordinal)).Value[^1] ^= 1;
        store.Write("key-51", "changed");

        Assert.Equal(ErrorCode.BackupDamaged, Assert.Throws<StoreException>(() => store.TakeBackup()).Code);

        Assert.Equal(store.List(), Read(store, store.TakeBackup()));
        store.Restore(new RestoreSpec(damaged) { Keyspace = "default", As = "copy", SkipsDamaged = true });
        Assert.Equal(store.List().TakeWhile(static each => !each.StartsWith("key-50=", StringComparison.Ordinal)), store.List("copy"));
    }

    private static List<BackupId> ListBackups(VirtualCluster store) =>
        [.. Assert.Single(store.Execute(1, new ListBackupsRequest(null, 1000))).Backups.Select(static backup => backup.Id)];

    private static (BackupId Id, BackupSummary Summary) TakeWithSummary(VirtualCluster store)
    {
        var id = store.TakeBackup();
        return (id, store.Execute(1, new GetBackupRequest(id, null)).Manifest.Summary);
    }

    // Two calls that hang use up the timeout of a request.
    private static OperationStatus StartWithRetries(VirtualCluster store, Func<BackupRequest<OperationStatus>> request, int retries = 2)
    {
        try
        {
            return store.Execute(1, request());
        }
        catch (StoreException failure) when (failure.IsTransient && retries > 0)
        {
            return StartWithRetries(store, request, retries - 1);
        }
    }

    /// <summary>Starts a backup, a pruning or a deletion beside the schedule, and may kill a datacenter at a random call to the target.</summary>
    private void StartOperationAndKill(VirtualCluster store, Random random)
    {
        var (calls, through, listed) = (random.Next(60), random.Next(4) == 0 ? 2 : 1, ListBackups(store));
        _scene.Target.Before = (_, _) => calls-- == 0 ? store.World.Delay(TimeSpan.FromSeconds(1)) : Task.CompletedTask;
        _ = random.Next(6) switch
        {
            0 => store.Execute(through, new PruneBackupsRequest(null, Retention.Parse("0h"), isDryRun: false)),
            < 4 when listed.Count > 2 => store.Execute(through, new DeleteBackupRequest(listed[random.Next(1, listed.Count)], null)),
            _ => store.Execute(through, new CreateBackupRequest(null)),
        };
        var end = store.Now + TimeSpan.FromSeconds(5);
        store.RunUntil(() => calls < 0 || store.Now >= end);
        _scene.Target.Before = null;
        if (random.Next(4) == 0)
        {
            store.Kill(through);
            store.Restart(through);
        }

        store.World.RunFor(TimeSpan.FromSeconds(random.Next(2, 12)));
    }

    private void RunWithTroubles(int seed, int datacenters)
    {
        var (store, random) = (_scene.StartRemote(datacenters), new Random(seed));
        store.Fill(200);
        store.Execute(1, new SetScheduleRequest("only", new BackupSchedule(BackupSchedule.MinEvery, Retention.Parse("1h"))));
        store.World.RunFor(TimeSpan.FromSeconds(15));
        _scene.Remote.Fault = (_, _) => random.Next(25) == 0 ? (TargetFault)random.Next(1, 4) : TargetFault.None;
        _scene.Target.Before = (action, name) => action == "read" && name.Contains("/chunks/", StringComparison.Ordinal)
            ? store.World.Delay(TimeSpan.FromMilliseconds(random.Next(1000)))
            : Task.CompletedTask;
        List<List<string>> states = [store.List()];
        List<(OperationStatus Started, string Keyspace, List<string> Expected)> restores = [];
        for (var round = 0; round < 24; round++)
        {
            store.Write($"key-{random.Next(220)}", $"round {round}");
            states.Add(store.List());
            var (before, kind) = (ListIds(store), round % 8 == 7 ? 0 : random.Next(1, 3));
            if (kind == 0)
            {
                // One of three clocks is wrong for a while, and the only one is wrong for good. The retention covers all backups of the test.
                restores.ForEach(each => store.Await(each.Started));
                store.ProcessOf(datacenters).Skew += TimeSpan.FromDays(random.Next(2, 100));
                store.World.RunFor(TimeSpan.FromSeconds(45));
                store.Await(StartWithRetries(store, static () => new PruneBackupsRequest(null, retention: null, isDryRun: false)));
                store.ProcessOf(datacenters).Skew *= datacenters == 1 ? 1 : 0;
                Assert.Empty(before.Except(ListIds(store)));
            }
            else
            {
                // The restore competes with a pruning that would delete its backup.
                var id = before[random.Next(before.Count)];
                var expected = Read(store, id);
                var restore = StartWithRetries(store, () => new RestoreRequest(new RestoreSpec(id) { Keyspace = "default", As = $"copy{round}" }));
                restores.Add((restore, $"copy{round}", expected));
                store.RunUntil(() => store.StatusOf(restore) is not { Step: null or "waiting", Ended: null }, TimeSpan.FromMinutes(2));
                _ = kind == 1 ? store.Await(StartWithRetries(store, static () => new PruneBackupsRequest(null, Retention.Parse("0h"), isDryRun: false))) : null;
            }

            store.World.RunFor(TimeSpan.FromSeconds(random.Next(2, 12)));
            Assert.All(ListIds(store), id => Assert.Contains(Read(store, id), states));
        }

        restores.ForEach(each => store.Await(each.Started));
        Assert.All(restores, each => Assert.Equal(each.Expected, store.List(each.Keyspace)));
        store.RunUntil(() => ListIds(store)[^1].Time > store.ProcessOf(1).Time.GetUtcNow() - BackupSchedule.MinEvery, TimeSpan.FromMinutes(2));
    }

    private List<BackupId> ListIds(VirtualCluster store) =>
    [
        .. _scene.Target.Names().Where(name => name.StartsWith($"{BackupService.Of(store.RouterOf(1)).StoreId}/manifests/", StringComparison.Ordinal))
            .Select(static name => BackupId.Parse(name.Split('/')[^1])).OrderBy(static id => id.Sequence),
    ];

    private VirtualCluster StartWithSchedule(int records, int buckets = 2)
    {
        var store = _scene.Start(datacenters: 1, buckets);
        store.Fill(records);
        store.Execute(1, new SetScheduleRequest("only", new BackupSchedule(TimeSpan.FromMinutes(5), Retention.Parse("1h"))));
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.TakeBackup();
        return store;
    }

    private List<string> Read(VirtualCluster store, BackupId id)
    {
        var objects = new MemoryBackupTarget { Objects = _scene.Target.Objects };
        var folder = BackupService.Of(store.RouterOf(1)).Folder(null).With(_ => new TargetCalls(objects, store.ProcessOf(1).Time, TimeSpan.Zero));
        var backup = store.Run(1, async () => await TakenBackup.ReadAsync(await BackupReader.OpenAsync(folder, id, default)));
        var records = backup.Records.Where(static each => each.Key.Keyspace == "default");
        return [.. records.Select(static each => $"{each.Key.Key.GetText()}={each.Value.GetText()}")];
    }
}
