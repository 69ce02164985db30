using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Silos;
using OrleansStore.Files.Tests.Keeping;
using OrleansStore.Files.Tests.Restores;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Silos;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Silos;

/// <summary>Files and backups in a store whose first datacenter has grown.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class AddedSiloTests : IDisposable
{
    private const int Blocks = 24;
    private static readonly byte[] Content = KeptStore.Bytes(Blocks * KeptStore.Block);
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    private readonly RestoreScene _scene = new();

    public void Dispose() => _scene.Dispose();

    // The restarted leader serves no reads until the full silo has stored the deletion. A new silo reads the buckets to count blocks before it has joined.
    [Fact]
    public void JoiningSilo_TakesTheBuckets_ThatItCannotReadFromAFullOne()
    {
        using var store = new VirtualCluster(new() { Datacenters = 2, Spares = 1, BucketCount = 1, Blocks = KeptStore.OptionsFor() });
        store.Put(1, "file", Content);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.DiskOf(2).ForeignBytes = store.DiskOf(2).CapacityBytes - (64 << 20);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(WriteStatus.OutcomeUnknown, store.Commit(Transaction.Of(Operation.Delete(StoreKey.FromText("key")))).Status);
        store.Kill(1, CrashLoss.Nothing);
        store.Start(1);
        store.World.RunFor(TimeSpan.FromSeconds(5));

        store.AddSilo(3, seed: 2);

        store.RunUntil(() => store.Find(3)?.Store.Readiness.IsReady == true && store[2].Buckets.Topology.HasDeparted(new BucketId(0)));
        store.Write("key", "value");
        Assert.Equal(Content, store.Read(3, "file"));
    }

    [Fact]
    public void Blocks_FollowTheCapacities_MoveOnce_AndLeaveTheFounderBeforeItIsRemoved()
    {
        var store = Start(datacenters: 3);
        store.Configure(5, static own => own with { Buckets = new() { CapacityBytes = 2 * own.Buckets.CapacityBytes } });
        Grow(store, 4, 5);
        store.Await("6 24 24 6 12", () => CountCopies(store));
        store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(18, store.Numbers.Sum(number => store.TransfersOf(number).Metrics.Repaired.Value) / KeptStore.Block);
        Assert.Equal(["dc1", "dc1", "dc1", "dc2", "dc3"], store.Execute(5, new ListSilosRequest()).Select(static report => report.Datacenter));

        Assert.Null(Change(store, 1, SiloChangeKind.Drain));
        store.Await(null, () => Change(store, 1, SiloChangeKind.Remove));
        Assert.Empty(store.CopyFilesOf(1));
        store.Kill(1, CrashLoss.Nothing);

        store.Put(4, "later", Content);
        store.Await(("1 2 3", (2 * Blocks, 0, 0, 0)), () => (store.Places(), store.Stock()));
        var served = store.TransfersOf(2).Metrics.Served.Value + store.TransfersOf(3).Metrics.Served.Value;
        Assert.Equal(Content, store.Read(4, "file"));
        Assert.Equal(served, store.TransfersOf(2).Metrics.Served.Value + store.TransfersOf(3).Metrics.Served.Value);
    }

    [Fact]
    public void AbsentSilo_IsRebuiltInItsDatacenter_AndFilledAgainWhenItReturns()
    {
        var store = Start(datacenters: 3);
        Grow(store, 4);
        store.Await("12 24 24 12 0", () => CountCopies(store));

        store.Kill(4);
        store.Await(Blocks, () => store.CopyFilesOf(1).Count);
        store.Await(0, () => store.Disks().Health?.Degraded);
        store.Restart(4);

        store.Await(12, () => store.CopyFilesOf(1).Count);
        Assert.Equal("1 2 3", store.Places());
        Assert.Equal(Content, store.Read(4, "file"));
    }

    [Fact]
    public void JoiningSilo_DoesNotDeclareTheDiskOfAnotherSiloLost()
    {
        var store = Start(datacenters: 3);
        Grow(store, 4);
        store.Await("12 24 24 12 0", () => CountCopies(store));
        store.Kill(4);

        Grow(store, 5);

        Assert.Equal(5, store.Disks().Disks.Count(static listed => listed.Disk.Status == DiskStatus.Active));
    }

    [Fact]
    public void BlocksOfAWipedSilo_AreRebuilt_AlthoughItsDiskHadNoRecord()
    {
        using var store = CreateWithUnrecordedDisk();

        Array.ForEach([1, 2, 3, 4], number => store.Kill(number));
        store.MachineOf(4).Wipe();
        store.Configure(own => own with { Blocks = KeptStore.OptionsFor(times: KeptStore.Times with { AbsenceTime = Never }) });
        Array.ForEach([1, 2, 3, 4], number => store.Start(number));

        store.Await(Blocks, () => store.CopyFilesOf(1).Count + store.CopyFilesOf(4).Count);
    }

    [Fact]
    public void BlocksOfARemovedSilo_AreRebuilt_AlthoughItsDiskHadNoRecord()
    {
        using var store = CreateWithUnrecordedDisk();
        store.Kill(4);
        RestartFounders();
        store.Await(null, () => Change(store, 4, SiloChangeKind.Lost));
        store.Await(null, () => Change(store, 4, SiloChangeKind.Remove));

        store.Configure(own => own with { Blocks = KeptStore.OptionsFor(times: KeptStore.Times with { AbsenceTime = Never }) });
        RestartFounders();
        store.Await(Blocks, () => store.CopyFilesOf(1).Count);

        void RestartFounders()
        {
            Array.ForEach([1, 2, 3], number => store.Restart(number));
            store.AwaitReady();
        }
    }

    [Fact]
    public void SiloWithTheLastCopies_MayNeitherStop_NorBeDeclaredLost()
    {
        var store = Start(datacenters: 3, isEmpty: true);
        store.PutKeyspace(new("single") { Buckets = 1, Policy = new KeyspacePolicy { FileCopies = 1 } });
        store.Put(1, "file", Content, "single");
        Grow(store, 4);
        store.Await("12 0 0 12 0", () => CountCopies(store));

        store.Await(StopObstacle.TooFewCopies, () => RepairTests.ObstaclesOf(store, 4));
        var name = store[4].Uplink.Local.Name;
        var advice = store.Run(2, () => store.RouterOf(2).Status.Silos.AdviseStopAsync(name, CancellationToken.None));
        Assert.StartsWith($"Without {name}, 12 blocks", advice.Obstacles.Single().Text, StringComparison.Ordinal);
        store.Kill(4);
        store.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Contains("the last copy of 12 blocks", Change(store, 4, SiloChangeKind.Lost), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void BackupOrRescue_HasTheDataOfAllSilos_AndIsRestoredThroughAnAddedOne(int datacenters, bool losesMajority)
    {
        var (store, added) = (Start(datacenters), datacenters + 1);
        store.Fill(40);
        var expected = store.List();
        Grow(store, added);
        store.Await(Blocks / 2, () => store.CopyFilesOf(1).Count);
        store.Await(true, () => store.Run(1, () => store.RouterOf(1).Status.Silos.ListAsync(CancellationToken.None))
            .All(static silo => silo is { Replicas: > 0, MovesLeft: 0 }));
        if (losesMajority)
        {
            store.Kill(2);
            store.Kill(3);
            store.World.RunFor(TimeSpan.FromSeconds(3));
        }

        var saved = store.Perform(losesMajority ? new RescueRequest(null, null, false) : new CreateBackupRequest(null), added);
        var restored = Start(datacenters: 1, isEmpty: true);
        Grow(restored, 2);
        restored.Restore(new RestoreSpec(saved.Backup!.Value), through: 2);

        Assert.Equal(expected, restored.List());
        Assert.Equal(Content, restored.Read(1, "file"));
    }

    // Two of the three voters of a bucket are then untrustworthy, so neither can be replaced.
    [Fact]
    public void Rescue_SavesEverything_IfADamagedAndADestroyedSiloWaitForEachOther()
    {
        var store = _scene.Start(adapt: static settings => settings with { Spares = 1, Buckets = new() { MinSnapshotLogBytes = 65_536 } });
        Grow(store, 4);
        store.Await(true, () => store.Run(1, () => store.RouterOf(1).Status.Silos.ListAsync(CancellationToken.None))
            .All(static silo => silo is { Replicas: > 0, MovesLeft: 0 }));
        for (var number = 0; number < 40; number++)
        {
            store.Write($"key-{number}", new string('v', 20_000));
        }

        var expected = store.List();
        store.World.RunFor(TimeSpan.FromSeconds(7));
        store.Kill(4);
        store.Kill(3, CrashLoss.Nothing);
        var map = store[1].Buckets.Placement;
        var folder = $"/snapshots/{map.Buckets.First(bucket => !map.IsHeldBy(bucket, VirtualCluster.IdOf(4)))}/";
        var snapshot = store.DiskOf(3).Files().First(file => file.Path.Contains(folder, StringComparison.Ordinal)).Path;
        store.DiskOf(3).FlipBit(snapshot, 8 * 10_000);
        store.Start(3);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(expected, store.List());
        store.Await(true, () => store[3].Store.Readiness.Reasons.Any(static reason => reason.Code == ReadinessCodes.RecordsDamaged));

        Assert.Contains("last copy", Change(store, 4, SiloChangeKind.Lost), StringComparison.Ordinal);
        store.Kill(3);
        store.World.RunFor(TimeSpan.FromSeconds(3));
        var saved = store.Perform(new RescueRequest(null, null, false), through: 2);
        var restored = _scene.Start(datacenters: 1);
        restored.Restore(new RestoreSpec(saved.Backup!.Value) { UsesDefaultPlacement = true });

        Assert.Equal(expected, restored.List());
    }

    private static string CountCopies(VirtualCluster store) => string.Join(' ', store.Numbers.Select(number => store.CopyFilesOf(number).Count));

    private static void Grow(VirtualCluster store, params int[] spares)
    {
        Array.ForEach(spares, spare => store.AddSilo(spare, 1));
        store.AwaitReady();
    }

    /// <summary>Returns the refusal of a change, or null if it was made.</summary>
    private static string? Change(VirtualCluster store, int silo, SiloChangeKind kind)
    {
        var router = store.RouterOf(2);
        return router.Map.Topology.FindSilo(VirtualCluster.IdOf(silo)) is { Name: var name }
            ? Record.Exception(() => store.Run(2, () => router.Status.Silos.ChangeAsync(new(name, kind, IsDryRun: false), CancellationToken.None)))?.Message
            : null;
    }

    private VirtualCluster Start(int datacenters, bool isEmpty = false)
    {
        var store = _scene.Start(datacenters, adapt: static settings => settings with
        {
            Spares = 2,
            Blocks = KeptStore.OptionsFor(times: KeptStore.Times with { AbsenceTime = TimeSpan.FromHours(1), SpreadDelay = TimeSpan.FromSeconds(5) }),
            Buckets = new() { CapacityBytes = 1L << 30, SiloAbsence = TimeSpan.FromSeconds(20) },
        });
        store.AwaitDisks();
        if (!isEmpty)
        {
            store.Put(1, "file", Content);
        }

        return store;
    }

    /// <summary>Returns a store whose fourth silo has blocks. Its keepers are idle, so they have written no disk record.</summary>
    private static VirtualCluster CreateWithUnrecordedDisk()
    {
        var times = KeptStore.Times with { AbsenceTime = Never, TickInterval = Never };
        var store = new VirtualCluster(new() { Spares = 1, Blocks = KeptStore.OptionsFor(times: times) });
        store.AddSilo(4, seed: 1);
        store.World.RunFor(TimeSpan.FromSeconds(15));
        store.Put(4, "file", Content);
        Assert.NotEmpty(store.CopyFilesOf(4));
        Assert.Empty(store.RecordsOf(ContentKind.Disk));
        return store;
    }
}
