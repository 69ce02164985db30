using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Tests.Restores;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Splits;

[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class SplitBackupTests : IDisposable
{
    private const int Records = 60;
    private const int FileCount = 8;

    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Backups_BeforeAndAfterSplits_ShareTheirBlocks_AndRestoreIntoASplitStore()
    {
        var store = StartFilled(buckets: 2);
        var before = store.TakeBackup();
        store.Split(8);
        var (revision, token) = (store.Write("key-0", "0"), store.Lock("lock"));
        var after = store.TakeBackup();
        var restored = _scene.Start(datacenters: 1, buckets: 2);
        restored.Split(4);

        AssertWhole(before);
        AssertWhole(after, restored);
        Assert.Equal(FileCount, _scene.Target.Objects.Keys.Count(static name => name.Contains("/blobs/", StringComparison.Ordinal)));
        Assert.True(restored.Write("key-0", "0") > revision);
        Assert.True(restored.Lock("lock").Fence > token.Fence);
        restored.Split(8);
        Assert.Equal(store.List(), restored.List());
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Backup_InAHalfDoneDoubling_RestoresWhole(bool losesADatacenter)
    {
        var store = StartFilled(buckets: 16);
        store.BeginSplit();
        if (losesADatacenter)
        {
            store.Kill(3);
        }

        var first = store.TakeBackup();
        Assert.Equal(16, store[1].Splits.Describe("default").Buckets);
        store.Fill(2 * Records);
        var second = store.TakeBackup();

        AssertWhole(first);
        AssertWhole(second, records: 2 * Records);
    }

    [Fact]
    public void Restore_KeepsTheSettingsForSplits()
    {
        var store = _scene.Start(datacenters: 1);
        store.PutKeyspace(new KeyspaceWish("default") { Policy = new KeyspacePolicy { SplitBytes = 1 << 30, MaxBuckets = 64 } });
        store.PutKeyspace(new KeyspaceWish("off") { Buckets = 2, Policy = new KeyspacePolicy { SplitBytes = 0 } });
        store.PutKeyspace(new KeyspaceWish("usual") { Buckets = 2 });
        var spec = new RestoreSpec(store.TakeBackup());
        var restored = _scene.Start(datacenters: 1);

        restored.Restore(spec);

        var plans = restored[1].Buckets.Placement.Topology.KeyspaceSet.Splits.OrderBy(static each => each.Key.Value);
        Assert.Equal([(0U, 1L << 30, 64), (2U, 1L << 30, 0)], plans.Select(static each => (each.Key.Value, each.Value.SplitBytes, each.Value.MaxBuckets)));
    }

    [Fact]
    public void Restore_AndDoubling_ExcludeEachOther()
    {
        var spec = new RestoreSpec(StartFilled(buckets: 2).TakeBackup());
        var store = _scene.Start(buckets: 2);
        store.OrderSplit(8);
        Assert.Contains("is being split", store.Refuse(spec).Message);

        store.Split(8);
        _scene.PauseWhileLoading(store, afterReads: 0);
        store.Execute(1, new RestoreRequest(spec));
        store.RunUntil(() => store.StepOf(1) == "loading");
        Assert.Contains("is being restored", Assert.Throws<StoreException>(() => store.OrderSplit(16)).Message);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Rescue_SavesEveryRecordOnce(bool isHalfDone)
    {
        var store = StartFilled(buckets: isHalfDone ? 16 : 2);
        store.BeginSplit();
        if (!isHalfDone)
        {
            store.Split(8);
        }

        var rescue = Rescue(store, fillFrom: null);

        Assert.Contains($"Keyspace default: restored {Records + FileCount} records and files.", AssertWhole(rescue));
    }

    [Fact]
    public void Rescue_FillsChildren_FromABackupOfTheirAncestor()
    {
        var store = _scene.Start();
        store.PutKeyspace(new KeyspaceWish("gone") { Buckets = 2, Policy = new KeyspacePolicy { Synchronous = ["dc2", "dc3"] } });
        store.Fill(Records, "gone");
        var (expected, backup) = (store.List("gone"), store.TakeBackup());
        store.Run(1, () => store[1].Splits.SplitAsync("gone", 8, isDryRun: false, CancellationToken.None));
        store.RunUntil(() => store[1].Buckets.Placement.AllBuckets.Length == 4 + 8);

        var spec = new RestoreSpec(Rescue(store, backup)) { UsesDefaultPlacement = true };
        var restored = _scene.Start(datacenters: 1);

        Assert.Contains($"Keyspace gone: restored {Records} records and files.", restored.Restore(spec).Notes);
        Assert.Equal(expected, restored.List("gone"));
    }

    private static byte[] BytesOf(int file) => ClusterCalls.RandomBytes(5000 + file);

    private static BackupId Rescue(VirtualCluster store, BackupId? fillFrom)
    {
        store.Kill(2);
        store.Kill(3);
        store.World.RunFor(TimeSpan.FromSeconds(1));
        return store.Perform(new RescueRequest(target: null, fillFrom, isDryRun: false)).Backup!.Value;
    }

    private VirtualCluster StartFilled(int buckets)
    {
        var store = _scene.Start(buckets: buckets);
        store.AwaitDisks();
        for (var file = 0; file < FileCount; file++)
        {
            store.Put(1, $"file-{file}", BytesOf(file));
        }

        store.Fill(Records);
        return store;
    }

    /// <summary>Restores a backup, by default into a new store, and returns the notes.</summary>
    private List<string> AssertWhole(BackupId backup, VirtualCluster? store = null, int records = Records)
    {
        store ??= _scene.Start(datacenters: 1);
        var notes = store.Restore(new RestoreSpec(backup)).Notes;
        Assert.Equal(Enumerable.Range(0, records).Select(static i => $"key-{i}={i}").ToHashSet(), store.List().ToHashSet());
        Assert.All(Enumerable.Range(0, FileCount), file => Assert.Equal(BytesOf(file), store.Read(1, $"file-{file}")));
        return [.. notes];
    }
}
