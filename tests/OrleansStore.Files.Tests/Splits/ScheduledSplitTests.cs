using OrleansStore.Archive.Pruning;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Backup.Schedules;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Tests.Restores;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Splits;

/// <summary>Doublings and a schedule of 30 s do not stop each other.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class ScheduledSplitTests : IDisposable
{
    private const int Records = 900;

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(30);

    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Split_WhosePreparationOutlastsThePauseBetweenBackups_Ends()
    {
        var buckets = new SiloOptions { MinSnapshotLogBytes = 16_384, Tables = new() { ChangeBytes = 16_384 } };
        var store = _scene.Start(datacenters: 1, buckets: 2, adapt: settings => settings with { Buckets = buckets });
        store.Fill(Records);
        store.RunUntil(() => store.DiskOf(1).Files().Count(static file => file.Path.EndsWith(".table", StringComparison.Ordinal)) >= 2);
        store.DiskOf(1).Latency = operation => operation.Kind == DiskOperationKind.Create && operation.Path.Contains("/snapshots/0/", StringComparison.Ordinal)
            && store[1].Buckets.StatusOf(new BucketId(0))?.SplitStage == SplitStage.Preparing
            ? new ValueTask(store.World.Delay(1.2 * Every, store.ProcessOf(1)))
            : default;
        Schedule(store, TimeSpan.FromSeconds(8));

        store.OrderSplit(4);

        RunUnderWrites(store, () => store[1].Buckets.Placement.BucketCount.Value == 4);
        AssertNoBackupFailed(store, "default");
    }

    // With seven datacenters, a child can lose all replicas that it had when its doubling ended.
    [Theory, InlineData(3, 0), InlineData(3, 29), InlineData(7, 27)]
    public void GrowingKeyspace_DoublesUnderASchedule_AndFailsNoBackup(int datacenters, int delaySeconds)
    {
        var store = _scene.Start(datacenters, buckets: 8);
        store.PutKeyspace(new KeyspaceWish("orders"));
        store.Fill(Records, "orders");
        Schedule(store, TimeSpan.FromSeconds(3));
        store.World.RunFor(TimeSpan.FromSeconds(delaySeconds));

        store.OrderSplit(16, "orders");

        RunUnderWrites(store, () => store[1].Splits.Describe("orders").Buckets == 16, "orders");
        AssertNoBackupFailed(store, "orders");
    }

    [Theory, InlineData(1, false), InlineData(7, false), InlineData(7, true)]
    public void Doublings_DoNotWaitForTheEndOfASlowBackup_WhichKeepsItsState(int datacenters, bool isHalfDone)
    {
        var buckets = new SiloOptions { MinSnapshotLogBytes = 16_384, Tables = new() { ChangeBytes = 16_384 } };
        var store = _scene.Start(datacenters, buckets: 16, adapt: settings => settings with { Buckets = buckets });
        store.Fill(Records);
        var (expected, release) = (store.List(), new TaskCompletionSource());
        _scene.Target.Before = (action, name) => action == "write" && name.Contains("/chunks/", StringComparison.Ordinal) ? release.Task : Task.CompletedTask;
        if (isHalfDone)
        {
            store.BeginSplit();
        }

        var running = store.Execute(1, new CreateBackupRequest(null));
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.Fill(Records + 100);

        store.Split(64);
        store.World.RunFor(Every);
        release.SetResult();

        store.Restore(new RestoreSpec(store.Await(running, 1).Backup!.Value) { Keyspace = "default", As = "copy" });
        Assert.Equal(expected, store.List("copy"));
    }

    private static void RunUnderWrites(VirtualCluster store, Func<bool> isDone, string keyspace = "default")
    {
        for (var end = store.Now + (20 * Every); !isDone(); store.World.RunFor(TimeSpan.FromSeconds(2)))
        {
            Assert.True(store.Now < end, $"{store[1].Splits.Describe(keyspace)}");
            store.Write("key-0", $"{store.Now}", keyspace);
        }
    }

    private static void AssertNoBackupFailed(VirtualCluster store, string keyspace)
    {
        store.World.RunFor(2 * Every);
        var backups = store.Execute(1, new ListBackupsRequest(null, 100))[0].Backups;
        Assert.All(store.Running.SelectMany(each => BackupService.Of(store.RouterOf(each)).Operations.List()), static each => Assert.Null(each.Error));
        Assert.All(backups.Zip(backups.Skip(1)), static pair => Assert.InRange(pair.First.Time - pair.Second.Time, TimeSpan.Zero, 2 * Every));
        Assert.Equal(Records, Assert.Single(backups.Select(static each => each.Summary!.Records).Distinct()));
        store.Restore(new RestoreSpec(backups[0].Id) { Keyspace = keyspace, As = "copy" });
        Assert.Equal(store.List(keyspace), store.List("copy"));
    }

    private void Schedule(VirtualCluster store, TimeSpan chunkTime)
    {
        _scene.Target.Before = (action, name) =>
            action == "write" && name.Contains("/chunks/", StringComparison.Ordinal) ? store.World.Delay(chunkTime) : Task.CompletedTask;
        store.Execute(1, new SetScheduleRequest("only", new BackupSchedule(Every, Retention.Parse("24h"))));
    }
}
