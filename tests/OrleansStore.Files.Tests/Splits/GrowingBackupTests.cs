using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Tests.Restores;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Splits;

/// <summary>Backups, restores and rescues of growing keyspaces.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class GrowingBackupTests : IDisposable
{
    private const string Orders = "orders";
    private const int Records = 60;

    private static readonly byte[] FileBytes = ClusterCalls.RandomBytes(10_000);

    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Manifest_HasVersion4_OnlyWithAGrowingKeyspace()
    {
        var store = _scene.Start(datacenters: 1);
        store.PutKeyspace(new KeyspaceWish("ordered") { Buckets = 1 });
        Assert.Equal(1, VersionOf(store.TakeBackup()));

        store.PutKeyspace(new KeyspaceWish(Orders));
        var id = store.TakeBackup();

        var keyspaces = store.Execute(1, new GetBackupRequest(id, null)).Manifest.Keyspaces;
        Assert.Equal([(4, false), (1, false), (1, true)], keyspaces.Select(static each => (each.BucketCount, each.Grows)));
        Assert.Equal(4, VersionOf(id));

        int VersionOf(BackupId id) => _scene.Target.Objects.Single(each => each.Key.EndsWith($"/manifests/{id}", StringComparison.Ordinal)).Value[4];
    }

    [Theory, InlineData(Orders, 1), InlineData(Orders, 4), InlineData("default", 1), InlineData("default", 4)]
    public void Restore_CreatesAGrowingKeyspace_WithTheBucketsInUse(string keyspace, int inUse)
    {
        var store = StartFilled(keyspace);
        store.Split(inUse, keyspace);

        store.Restore(new RestoreSpec(store.TakeBackup()) { Keyspace = keyspace, As = "copy" });

        Assert.Equal((64, inUse), (StatusOf(store, "copy").Buckets, StatusOf(store, "copy").BucketsInUse));
        store.Split(2 * inUse, "copy");
        AssertWhole(store, "copy");
    }

    [Fact]
    public void Restore_KeepsTheSettingsForSplits_OfOneBucketInUse()
    {
        var store = _scene.Start(datacenters: 1);
        store.PutKeyspace(new KeyspaceWish("off") { Policy = new KeyspacePolicy { SplitBytes = 0, MaxBuckets = 128 } });
        var spec = new RestoreSpec(store.TakeBackup()) { Keyspace = "off" };
        store.PutKeyspace(new KeyspaceWish("empty"));

        Assert.All(["new", "empty"], name =>
        {
            store.Restore(spec with { As = name });
            Assert.Equal((0, 128), (store[1].Splits.Describe(name).SplitBytes, store[1].Splits.Describe(name).MaxBuckets));
        });
    }

    [Theory]
    [InlineData(null, 1, null, 8), InlineData(null, 8, null, 1), InlineData(null, 1, 4, null), InlineData(null, 4, 1, null)]
    [InlineData(1, null, null, 2), InlineData(8, null, null, 1)]
    public void EmptyKeyspace_KeepsItsKind_WhateverTheBackupHas(int? sourceBuckets, int? sourceInUse, int? buckets, int? inUse)
    {
        var store = _scene.Start(datacenters: 1);
        store.PutKeyspace(new KeyspaceWish(Orders) { Buckets = sourceBuckets, BucketsInUse = sourceInUse });
        Fill(store, Orders);
        var backup = store.TakeBackup();
        store.PutKeyspace(new KeyspaceWish("copy") { Buckets = buckets, BucketsInUse = inUse });

        store.Restore(new RestoreSpec(backup) { Keyspace = Orders, As = "copy" });

        Assert.Equal((buckets ?? 64, inUse), (StatusOf(store, "copy").Buckets, StatusOf(store, "copy").BucketsInUse));
        AssertWhole(store, "copy");
    }

    [Theory, InlineData("default", true), InlineData("empty", true), InlineData("new", true), InlineData("default", false)]
    public void GrowingTarget_HasItsBucketsBeforeTheLoad_UnlessADatacenterIsDown(string name, bool isWhole)
    {
        // The backup is taken before the source has doubled.
        var source = _scene.Start(datacenters: 1);
        source.PutKeyspace(new KeyspaceWish(Orders));
        Fill(source, Orders);
        Enumerable.Range(0, Records).ToList().ForEach(i => source.Write($"key-{i}", $"{i}".PadRight(3000), Orders));
        source.PutKeyspace(new KeyspaceWish(Orders) { Policy = new KeyspacePolicy { SplitBytes = SplitPlan.MinSplitBytes } });
        var backup = source.TakeBackup();
        Assert.Equal(1, source.Execute(1, new GetBackupRequest(backup, null)).Manifest.Keyspaces[1].BucketCount);
        var store = _scene.Start(adapt: static settings => settings with { BucketCount = null });
        store.PutKeyspace(new KeyspaceWish("empty"));
        if (!isWhole)
        {
            store.Kill(3);
            store.World.RunFor(TimeSpan.FromSeconds(1));
        }

        var restore = store.Execute(1, new RestoreRequest(new RestoreSpec(backup) { Keyspace = Orders, As = name }));
        store.RunUntil(() => store.StepOf(1) is "loading" or "opening" or null);

        Assert.Equal(isWhole ? 4 : 1, store[1].Splits.Describe(name).Buckets);
        Assert.Equal(!isWhole, store.Await(restore).Notes.Any(static note => note.EndsWith("dc3 cannot be reached.", StringComparison.Ordinal)));
        Assert.Equal(source.List(Orders), store.List(name));
    }

    [Theory]
    [InlineData(1, 1024, null, 1), InlineData(1, 1025, null, 2), InlineData(8, 1025, null, 8), InlineData(1, 5000, null, 8), InlineData(1, 99_000, null, 64)]
    [InlineData(1, 5000, 4, 4), InlineData(128, 99_000, null, 128)]
    public void Count_FitsTheRecords_WithinTheLimits(int inUse, long mebibytes, int? maxBuckets, int expected) =>
        Assert.Equal(expected, RestorePlan.CountBucketsFor(inUse, mebibytes << 20, new KeyspacePolicy { MaxBuckets = maxBuckets }, present: default));

    [Theory, InlineData(Orders), InlineData("default")]
    public void Backups_BeforeDuringAndAfterEachDoubling_RestoreTheirOwnState(string keyspace)
    {
        var store = StartFilled(keyspace, datacenters: 3);
        List<(BackupId Id, List<string> Records)> backups = [];
        for (var count = 2; count <= 8; count *= 2)
        {
            BackUp();
            _ = store.Begin(1, () => store[1].Splits.SplitAsync(keyspace, count, isDryRun: false, CancellationToken.None));
            store.RunUntil(() => store[1].Splits.Describe(keyspace) is var status && (status.SplitBuckets > 0 || status.Buckets == count));
            backups.Add((store.TakeBackup(), store.List(keyspace)));
            store.Split(count, keyspace);
            BackUp();
        }

        var restored = _scene.Start(datacenters: 1);
        Assert.All(backups, backup =>
        {
            restored.Restore(new RestoreSpec(backup.Id) { Keyspace = keyspace, As = "copy", Replaces = true });
            Assert.Equal(backup.Records, restored.List("copy"));
            Assert.Equal(FileBytes, restored.Read(1, "file", "copy"));
        });
        Assert.Single(_scene.Target.Names(), static name => name.Contains("/blobs/", StringComparison.Ordinal));

        void BackUp()
        {
            store.Write($"key-{backups.Count}", "changed", keyspace);
            backups.Add((store.TakeBackup(), store.List(keyspace)));
        }
    }

    [Theory]
    [InlineData(Orders, 1, false), InlineData(Orders, 2, false), InlineData(Orders, 8, true)]
    [InlineData("default", 1, true), InlineData("default", 2, false), InlineData("default", 8, true)]
    public void Rescue_SavesEveryRecordOnce_AndTheMark(string keyspace, int count, bool isDone)
    {
        var store = StartFilled(keyspace, datacenters: 3);
        _ = store.Begin(1, () => store[1].Splits.SplitAsync(keyspace, count, isDryRun: false, CancellationToken.None));
        store.RunUntil(() => store[1].Splits.Describe(keyspace) is var status && (status.Buckets == count || (!isDone && status.SplitBuckets > 0)));

        var restored = Rescue(store, keyspace, fillFrom: null);

        AssertWhole(restored, "copy");
        Assert.Equal(count, StatusOf(restored, "copy").BucketsInUse);
    }

    [Fact]
    public void Rescue_FillsAllBuckets_FromABackupOfTheFirst()
    {
        var store = _scene.Start();
        store.PutKeyspace(new KeyspaceWish(Orders) { Policy = new KeyspacePolicy { Synchronous = ["dc2", "dc3"] } });
        Fill(store, Orders);
        var backup = store.TakeBackup();
        store.Split(4, Orders);

        AssertWhole(Rescue(store, Orders, backup), "copy");
    }

    private static KeyspaceStatus StatusOf(VirtualCluster store, string name) => store.Execute(1, new ListKeyspacesRequest()).Single(each => each.Name == name);

    private static void Fill(VirtualCluster store, string keyspace)
    {
        store.AwaitDisks();
        store.Put(1, "file", FileBytes, keyspace);
        store.Fill(Records, keyspace);
    }

    private static void AssertWhole(VirtualCluster store, string keyspace)
    {
        Assert.Equal(Enumerable.Range(0, Records).Select(static i => $"key-{i}={i}").Order(), store.List(keyspace).Order());
        Assert.Equal(FileBytes, store.Read(1, "file", keyspace));
    }

    private VirtualCluster StartFilled(string keyspace, int datacenters = 1)
    {
        var store = _scene.Start(datacenters, adapt: settings => settings with { BucketCount = keyspace == "default" ? null : settings.BucketCount });
        store.PutKeyspace(new KeyspaceWish(keyspace));
        Fill(store, keyspace);
        return store;
    }

    /// <summary>Rescues the first datacenter, and returns a new store that has the keyspace under the name <c>copy</c>.</summary>
    private VirtualCluster Rescue(VirtualCluster store, string keyspace, BackupId? fillFrom)
    {
        store.Kill(2);
        store.Kill(3);
        store.World.RunFor(TimeSpan.FromSeconds(1));
        var id = store.Perform(new RescueRequest(target: null, fillFrom, isDryRun: false)).Backup!.Value;
        var restored = _scene.Start(datacenters: 1);
        var notes = restored.Restore(new RestoreSpec(id) { Keyspace = keyspace, As = "copy", UsesDefaultPlacement = true }).Notes;
        Assert.Contains($"Keyspace copy: restored {Records + 1} records and files.", notes);
        return restored;
    }
}
