using OrleansStore.Datacenters.Topologies;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A silo that is added, drained or lost does not hold up the repair or the growth of a datacenter.</summary>
[Trait("Category", "Simulation")]
public sealed class ChangingMembersTests
{
    private static readonly TimeSpan While = TimeSpan.FromSeconds(10);

    [Fact]
    public void OutdatedFolder_Rejoins_AfterASiloWasLostInItsAbsence()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Spares = 1 });
        store.Register(4, seed: 2);
        StopWithOlderFolder(store, 1);
        store.ChangeSilo(4, SiloChangeKind.Lost);

        AssertRejoins(store, 1);
    }

    [Fact]
    public void OutdatedFolder_Rejoins_WhileANewDatacenterWaitsForIt()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Spares = 2 });
        store.Join(4, Change(store, DatacenterChangeKind.Add, "dc4").Join!);
        store.AwaitReady();
        store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 1, Policy = new() { Synchronous = ["dc2", "dc3", "dc4"] } });
        var join = Change(store, DatacenterChangeKind.Add, "dc5").Join!;
        StopWithOlderFolder(store, 1);
        Put(store, 2, new KeyspaceWish("orders") { Policy = new() { Synchronous = ["dc1", "dc2", "dc5"] } });
        store.Join(5, join);

        AssertRejoins(store, 1);
    }

    [Fact]
    public void DrainingDatacenter_CanGetASilo()
    {
        using var store = new VirtualCluster(new() { Datacenters = 4, BucketCount = 2, Spares = 1 });
        Change(store, DatacenterChangeKind.Drain, "dc4");
        store.World.RunFor(While);

        store.Register(5, seed: 4);

        Assert.Equal(2, store.ListSilos().Count(static silo => silo.Datacenter == "dc4"));
    }

    [Fact]
    public void DeadSilo_CanBeDeclaredLost_AfterTwoApprovedReplacements()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Spares = 1 });
        store.Register(4, seed: 1);
        store.World.RunFor(While);

        foreach (var number in (int[])[2, 3])
        {
            for (var end = store.Now + (6 * While); !store.AdviseStop(number).IsSafe; store.World.RunFor(TimeSpan.FromMilliseconds(5)))
            {
                Assert.True(store.Now < end);
            }

            store.Configure(number, own => own with { Join = TopologyText.Write(store[1].Uplink.Topology) });
            store.Kill(number);
            store.MachineOf(number).Wipe();
            store.Start(number);
        }

        store.World.RunFor(While);
        store.ChangeSilo(4, SiloChangeKind.Lost);

        Assert.Equal("lost", store.ListSilos().Single(static silo => silo.Name == "dc4").State);
    }

    [Fact]
    public void WipedAcceptor_CanChangeTheTopology_WhileItRejoins()
    {
        using var store = new SplittingStore();
        store.Cluster.Kill(1);
        store.Cluster.MachineOf(1).Wipe();
        store.Cluster.Start(1);
        store.HoldSnapshots(store.Parent, 1);
        store.Cluster.World.RunFor(While);
        Assert.True(store.Cluster[1].Uplink.IsJoining);

        Assert.Equal(4, store.Order(4).WantedBuckets);
    }

    [Fact]
    public void FormerLeader_FreesItsCopySlot()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1, Buckets = new() { MaxMovingBuckets = 1 } });
        store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 16, Primary = "dc1", Policy = new() { Synchronous = ["dc1"] } });
        store.World.RunFor(While);

        Put(store, 1, new KeyspaceWish("orders") { Primary = "dc2", Policy = new() { Synchronous = ["dc1", "dc2"], Asynchronous = ["dc3"] } });
        store.World.RunFor(3 * While);

        Assert.True(store[1].Buckets.Moves!.IsComplete);
    }

    private static void StopWithOlderFolder(VirtualCluster store, int number)
    {
        store.World.RunFor(While);
        store.Stop(number);
        var older = store.DiskOf(number).Clone();
        store.Restart(number);
        Write(store, number, Keyspace.DefaultName, "key", "kept");
        store.Kill(number);
        store.MachineOf(number).Disk = older;
        store.World.RunFor(While);
    }

    private static void AssertRejoins(VirtualCluster store, int number)
    {
        // The process ends when it notices the loss, and again when it has cleared its folder.
        store.Start(number);
        while (store.World.Poll(() => store.Failure is StoreException { Code: ErrorCode.DataOutdated }, While))
        {
            store.Kill(number);
            store.Start(number);
        }

        store.AwaitReady();
        Assert.Equal("kept", Read(store, number, Keyspace.DefaultName, "key"));
    }
}
