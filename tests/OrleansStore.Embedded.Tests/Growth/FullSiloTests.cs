using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>Splits, joins and moves must not wait for each other when disks are full or datacenters are dead.</summary>
[Trait("Category", "Simulation")]
public sealed class FullSiloTests
{
    // The disks of the tests have a reserve of 4 GiB. The log refuses entries below a quarter of it, and snapshots fail below an eighth.
    private const long BelowReserve = 2L << 30;
    private const long BelowEverything = 64 << 20;

    // A committed split leaves this much free. These disks cannot hold a ballast.
    private const long ReliefMargin = 1 << 20;

    // A bucket of these values is several times as large as this reserve.
    private const long SmallReserve = 256 << 10;
    private static readonly string Large = new('x', 100_000);

    [Theory]
    [InlineData(1, BelowReserve, true)]
    [InlineData(1, BelowEverything, true)]
    [InlineData(1, BelowEverything, false)]
    [InlineData(3, BelowEverything, true)]
    public void AddedSilos_TakeAllBucketsFromFullOnes(int datacenters, long freeBytes, bool usesTables)
    {
        using var store = new SplittingStore(datacenters, usesTables, spares: datacenters);
        var full = Enumerable.Range(1, datacenters).ToList();
        full.ForEach(number => store.LeaveFree(number, freeBytes));
        full.ForEach(number => store.Cluster.AddSilo(datacenters + number, seed: number));

        store.Cluster.RunUntil(() => full.TrueForAll(number => store.Cluster[number].Buckets.Topology.Departed.Count() == 3));
        full.ForEach(number => store.Cluster.Kill(number));
        store.AssertAll("old");
        store.WriteAll("new");
    }

    [Fact]
    public void AddedSilo_TakesTheBuckets_ThatCannotArriveAtAFullOne()
    {
        using var store = new SplittingStore(datacenters: 2, policy: new() { Synchronous = ["dc1"] }, spares: 1);
        store.LeaveFree(2, BelowEverything);
        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } });

        store.Cluster.AddSilo(3, seed: 2);

        Assert.Equal([3, 0, 3], store.Cluster.AwaitBalance().Select(static silo => silo.Replicas));
        store.AssertAll("old");
    }

    [Fact]
    public void Sibling_TakesACopy_ThatDoesNotFitOnASiloAboveItsReserve()
    {
        using var store = new SplittingStore(datacenters: 2, usesTables: false, new() { Synchronous = ["dc1"] }, spares: 1, SmallReserve);
        store.WriteAll(Large);
        store.LeaveFree(2, 2 * SmallReserve);
        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(10));
        var reason = store.Cluster.ListSilos()[1].WaitsFor;

        store.Cluster.AddSilo(3, seed: 2);

        store.Cluster.AwaitBalance();
        store.AssertAll(Large);
        Assert.Contains("room for the copy of a bucket", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void AddedSilo_ReplacesADamagedReplica_ThatHasNoSpaceForItsRepair()
    {
        using var store = new SplittingStore(spares: 1);
        var disk = store.Cluster.DiskOf(3);
        store.WriteAll(new string('x', 500));
        store.LeaveFree(3, BelowEverything);
        store.Cluster.Stop(3);
        disk.Files().Where(static file => file.Path.EndsWith(".table", StringComparison.Ordinal)).ToList().ForEach(file => disk.Remove(file.Path));
        store.Cluster.Start(3);
        store.Cluster.RunUntil(() => store.Cluster.Find(3)?.Buckets.StatusOf(store.Parent) is { RepairIndex: not null });

        store.Cluster.AddSilo(4, seed: 3);

        Assert.Equal([3, 3, 0, 3], store.Cluster.AwaitBalance().Select(static silo => silo.Replicas));
        store.Cluster.RunUntil(() => store.Cluster[3].Store.Readiness.Reasons.All(static each => each.Code != ReadinessCodes.RecordsDamaged));
    }

    // The leader cannot commit the split until other files have taken half of the second voter's reserve.
    [Fact]
    public void PreparedSplit_NeedsOnlyAPartOfTheReserve()
    {
        using var store = new SplittingStore(datacenters: 2, usesTables: false, reserveBytes: SmallReserve);
        var (disk, log) = (store.Cluster.DiskOf(2), new TaskCompletionSource());
        store.WriteAll(Large);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(2));
        store.Cluster.DiskOf(1).Latency = operation => operation.Path.EndsWith(".wal", StringComparison.Ordinal)
            && store.StatusOf(1, store.Parent)!.Value.SplitStage == SplitStage.Prepared ? new ValueTask(log.Task) : default;
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(2, store.Parent) is { } status && status.LastIndex > status.Commit);

        disk.ForeignBytes = disk.CapacityBytes - disk.UsedBytes - (SmallReserve / 2);
        log.SetResult();

        store.Cluster.RunUntil(() => store.StatusOf(2, store.Parent) is { Splits: 1 } or { SplitLacksSpace: true });
        Assert.Equal(1, store.StatusOf(2, store.Parent)!.Value.Splits);
    }

    [Fact]
    public void Split_WaitsForSpace_UntilAnAddedSiloProvidesIt()
    {
        using var store = new SplittingStore(spares: 1);
        store.LeaveFree(3, BelowReserve);
        store.Cluster.Stop(3);
        store.Order(4);
        store.Cluster.Start(3);
        store.Cluster.RunUntil(() => store.Cluster[2].Splits.Describe(SplittingStore.Name).WaitsFor?.Contains("space", StringComparison.Ordinal) == true);

        var progress = store.Cluster[2].Buckets.Growth.Splits;
        store.Cluster.RunUntil(() => progress.StalledFor > TimeSpan.FromSeconds(10));
        Assert.Equal(2, progress.Left);

        store.Cluster.AddSilo(4, seed: 3);
        store.Cluster.RunUntil(() => store.Cluster[3].Buckets.Growth.Moves.Left > 0);
        store.AwaitCount(4);
        store.Cluster.RunUntil(() => progress.Left + store.Cluster[3].Buckets.Growth.Moves.Left == 0);
        store.AssertAll("old");
    }

    [Theory]
    [InlineData(3, ReliefMargin / 2)]
    [InlineData(1, ReliefMargin - 200_000)]
    public void AddedSilo_RelievesAReplica_ThatLacksSpaceForACommittedSplit(int datacenters, long freeBytes)
    {
        using var store = new SplittingStore(datacenters, spares: 1);
        var (full, added) = (datacenters, datacenters + 1);
        store.Cluster.PutKeyspace(new KeyspaceWish("other") { Buckets = 1, Primary = "dc1" });
        Write(store.Cluster, 1, "other", "large", new string('x', 1_000_000));
        store.HoldSnapshots(store.Child, full);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(full, store.Parent) is { ApplyWaitsFor: "split" });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(1));
        store.LeaveFree(full, freeBytes);
        store.Cluster.Kill(full);
        store.Cluster.Start(full);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(30));
        var (reason, status) = (store.Cluster[1].Splits.Describe(SplittingStore.Name).WaitsFor, store.StatusOf(full, store.Parent)!.Value);

        store.Cluster.AddSilo(added, seed: full);
        store.AwaitCount(4);
        store.Cluster.RunUntil(() => store.Cluster[full].Buckets.Topology.Departed.Count() == 6);
        store.Cluster.RunUntil(() => !store.Cluster.DiskOf(full).Files().Any(static file => file.Path.EndsWith(".table", StringComparison.Ordinal)));
        store.Cluster.Kill(full);
        store.AssertAll("old");
        store.WriteAll("new");
        Assert.Matches($"^dc{full} cannot finish the split of bucket .* add a silo", reason);
        Assert.Equal("disk-space", status.ApplyWaitsFor);
    }

    [Fact]
    public void CommittedSplit_IsApplied_IfItsChildBarelyFits()
    {
        using var store = new SplittingStore(datacenters: 1, usesTables: false);
        store.HoldSnapshots(store.Child, 1);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { ApplyWaitsFor: "split" });
        store.Cluster.Kill(1);
        store.Cluster.Start(1);
        store.LeaveFree(1, ReliefMargin / 2);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { ApplyWaitsFor: "disk-space" });

        store.LeaveFree(1, ReliefMargin + 30_000);

        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { Splits: 1 });
    }

    // The crash discards the prepared halves, and other files take their space.
    [Fact]
    public void CommittedSplit_NeedsSpaceOnlyForItsChild()
    {
        using var store = new SplittingStore(datacenters: 1, reserveBytes: SmallReserve);
        var (disk, random) = (store.Cluster.DiskOf(1), new Random(1));
        var value = random.GetString("abcdefghijklmnopqrstuvwxyz", 50_000);
        store.WriteAll(value);
        store.WriteAll(value);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(2));
        var bytes = store.Cluster[1].Buckets.Storage.Tables!.BytesOf(store.Parent);
        store.HoldSnapshots(store.Child, 1);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { ApplyWaitsFor: "split" });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        store.Cluster.Kill(1);
        disk.Fails = operation => operation.Kind == DiskOperationKind.Write && operation.Path.Contains(".table", StringComparison.Ordinal);
        store.Cluster.Start(1);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));

        // The child fits into this, but the estimate of its size does not.
        store.LeaveFree(1, bytes * 87 / 100);
        Assert.Equal(0, store.StatusOf(1, store.Parent)!.Value.Splits);

        disk.Fails = null;

        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { Splits: 1 });
        store.AssertAll(value);
    }

    [Fact]
    public void Silo_JoinsAndTakesBuckets_WhileASplitWaitsForADeadDatacenter()
    {
        using var store = new SplittingStore(spares: 1);
        store.Cluster.Kill(3);
        store.Order(4);
        store.Cluster.AddSilo(4, seed: 2);
        store.Cluster.AwaitReady();
        store.Cluster.ChangeSilo(2, SiloChangeKind.Drain);
        store.Cluster.RunUntil(() => store.StatusOf(4, store.Parent)?.Config.IsVoter(store.Cluster[4].Buckets.Topology.LocalReplica) == true);

        store.Cluster.Start(3);
        store.Cluster.AwaitReady();
        store.AwaitCount(4);
        store.AssertAll("old");
    }

    [Fact]
    public void PolicyChange_CanBeTakenBack_IfItsSoleVoterCannotLead()
    {
        using var store = new SplittingStore(datacenters: 2);
        store.LeaveFree(2, BelowReserve);
        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Primary = "dc2", Policy = new() { Synchronous = ["dc2"] } });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(2, store.StatusOf(1, store.Parent)!.Value.Config.Voters.Length);

        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Primary = "dc1", Policy = new() { Synchronous = ["dc1"] } });

        store.Cluster.RunUntil(() => store.Map.Buckets.All(store.Cluster[2].Buckets.Topology.HasDeparted));
        store.AssertAll("old");
        store.WriteAll("new");
    }

    [Fact]
    public void Doublings_AreCancelled_UnlessTheyHaveBegun()
    {
        using var store = new SplittingStore();
        store.Cluster.Kill(3);
        store.Order(64);
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => store.Order(2)));
        Assert.Equal(4, store.Order(4).WantedBuckets);

        store.Cluster.Start(3);
        store.Cluster.AwaitReady();
        store.AwaitCount(4);
        Assert.Equal(4, store.Cluster[3].Splits.Describe(SplittingStore.Name).WantedBuckets);
    }
}
