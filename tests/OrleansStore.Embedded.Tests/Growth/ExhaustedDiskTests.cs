using System.Globalization;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Files;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>Buckets leave a disk on which another program has taken every free byte.</summary>
[Trait("Category", "Simulation")]
public sealed class ExhaustedDiskTests
{
    private static readonly string Value = new('x', 2_000);

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void AddedSilos_TakeAllBuckets_WhileAnotherProgramKeepsTheDisksFull(int datacenters, bool restarts)
    {
        using var store = new SplittingStore(datacenters, spares: datacenters);
        var full = Enumerable.Range(1, datacenters).ToList();
        full.ForEach(number => AwaitBallast(store, number));
        full.ForEach(number => store.LeaveFree(number, 0));
        if (restarts)
        {
            full.ForEach(number => store.Cluster.Kill(number));
            full.ForEach(number => store.Cluster.Start(number));
            store.Cluster.World.RunFor(TimeSpan.FromSeconds(10));
        }

        full.ForEach(number => store.Cluster.AddSilo(datacenters + number, seed: number));

        store.Cluster.RunUntil(() =>
        {
            full.ForEach(number => Exhaust(store, number));
            return full.TrueForAll(number => store.Cluster.Find(number)?.Buckets.Topology.Departed.Count() == 3);
        });
        full.ForEach(number => store.Cluster.Kill(number));
        store.AssertAll("old");
        store.WriteAll("new");
    }

    // Peers detect an older copy of a folder by its starts, so a silo must not run before it has stored this one.
    [Fact]
    public void Start_FailsWithoutSpaceAndBallast_AndLosesNothing()
    {
        using var store = new SplittingStore(datacenters: 1);
        store.Cluster.Stop(1);
        Exhaust(store, 1);

        store.Cluster.Start(1);

        store.Cluster.World.RunUntil(() => store.Cluster.MachineOf(1).Failure is not null, TimeSpan.FromMinutes(1));
        Assert.IsType<DiskFullException>(store.Cluster.MachineOf(1).Failure);
        store.Cluster.Kill(1);
        store.Cluster.DiskOf(1).ForeignBytes = 0;
        store.Cluster.Start(1);
        store.Cluster.AwaitReady();
        store.AssertAll("old");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LaggingFollower_TakesASnapshot_OnceAnotherVoterIsDeadOrDamaged(bool returnsDamaged)
    {
        using var store = new SplittingStore(usesTables: false, spares: 1);
        AwaitBallast(store, 2);
        LeaveBehindAndKillThird(store);
        if (returnsDamaged)
        {
            var disk = store.Cluster.DiskOf(3);
            disk.FlipBit(disk.Files().First(static file => file.Path.EndsWith(".snap", StringComparison.Ordinal)).Path, bit: 200);
            store.Cluster.Kill(2);
            store.Cluster.Start(3);
            store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
            store.Cluster.Start(2);
            store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        }

        store.Cluster.AddSilo(4, seed: 2);

        store.Cluster.RunUntil(() => store.Map.Buckets.All(
            bucket => store.StatusOf(1, bucket)?.Config is { IsJoint: false } config && config.Voters.Any(static voter => voter.Datacenter == 4)));
        store.Cluster.Kill(2);
        store.AssertAll(Value);
        store.WriteAll("new");
    }

    [Fact]
    public void LaggingFollower_AsksForEnoughSpace_IfThatSnapshotDoesNotFit()
    {
        using var store = new SplittingStore(usesTables: false);
        LeaveBehindAndKillThird(store);

        store.Cluster.World.RunFor(TimeSpan.FromSeconds(20));

        var advice = store.Cluster.ListSilos()[1].WaitsFor!.Split(" Free ");
        Assert.Equal("A bucket has no majority until this silo catches up.", advice[0]);
        var words = advice[1].Split(' ');
        store.Cluster.DiskOf(2).CapacityBytes += (long)(double.Parse(words[0], CultureInfo.InvariantCulture) * (words[1] == "MB" ? 1e6 : 1e3));
        store.Cluster.RunUntil(() => store.Map.Buckets.All(bucket => store.StatusOf(2, bucket)?.Commit >= store.StatusOf(1, bucket)?.Commit));
        store.AssertAll(Value);
    }

    // The start deletes the prepared halves, and the other program takes their space. The child is larger than the base of the ballast.
    [Fact]
    public void CommittedSplit_OfASoleVoter_EndsAfterACrash()
    {
        using var store = new SplittingStore(datacenters: 1, spares: 1, reserveBytes: 256 << 10);
        var (disk, value) = (store.Cluster.DiskOf(1), new Random(1).GetString("abcdefghijklmnopqrstuvwxyz", 400_000));
        store.WriteAll(value);
        store.Cluster.Stop(1);
        disk.CapacityBytes = 3 * disk.UsedBytes;
        store.Cluster.Start(1);
        store.Cluster.AwaitReady();
        AwaitBallast(store, 1);
        store.HoldSnapshots(store.Child, 1);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { ApplyWaitsFor: "split" });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        store.Cluster.Kill(1);
        store.Cluster.Start(1);

        store.Cluster.RunUntil(() =>
        {
            Exhaust(store, 1);
            return store.Cluster.Find(1)?.Buckets.StatusOf(store.Parent) is { Splits: 1 };
        });

        store.Cluster.AddSilo(2, seed: 1);
        store.AwaitCount(4);
        store.AssertAll(value);
        store.Cluster.RunUntil(() => disk.AllocatedBytes <= disk.CapacityBytes / 16);
    }

    private static void LeaveBehindAndKillThird(SplittingStore store)
    {
        store.LeaveFree(2, 200_000);
        store.Cluster.Kill(2);
        store.WriteAll(Value);
        store.Cluster.Start(2);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(10));
        store.Cluster.Kill(3);
    }

    private static void AwaitBallast(SplittingStore store, int number)
    {
        store.Cluster.DiskOf(number).CanAllocate = true;
        store.Cluster.RunUntil(() => store.Cluster.DiskOf(number).AllocatedBytes > 0);
    }

    private static void Exhaust(SplittingStore store, int number)
    {
        var disk = store.Cluster.DiskOf(number);
        disk.ForeignBytes = disk.CapacityBytes - disk.UsedBytes;
    }
}
