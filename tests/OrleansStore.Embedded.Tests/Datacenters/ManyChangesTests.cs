using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A store takes any number of changes over its life, in virtual time.</summary>
[Trait("Category", "Slow")]
public sealed class ManyChangesTests
{
    [Fact]
    public void Keyspaces_KeepTheirRecords_WhenGoalsAreForgottenWhileADatacenterIsDown()
    {
        using var store = new VirtualCluster(new() { Datacenters = 5, BucketCount = 8 });
        store.World.RunFor(TimeSpan.FromSeconds(10));
        List<string> keyspaces = ["default"];
        for (var i = 1; i <= (2 * Topology.MaxPastGoals) + 5; i++)
        {
            Change(store, 1, new DatacenterChange(DatacenterChangeKind.Set, $"dc{1 + (i % 5)}") { Weight = 2 + (i % 3) });
            if (i % 42 == 0)
            {
                keyspaces.Add(Put(store, 1, new KeyspaceWish($"k{i}") { Buckets = 2 }).Name);
                Put(store, 1, new KeyspaceWish($"unused{i}") { Buckets = 2 });
                keyspaces.ForEach(keyspace => Write(store, 2, keyspace, "a", $"{i}"));
            }

            if (i == Topology.MaxPastGoals - 1)
            {
                store.Kill(5, CrashLoss.All);
            }
        }

        // Every replica rebuilds its members from the founders and its log.
        for (var number = 1; number <= 4; number++)
        {
            store.Kill(number, CrashLoss.All);
            store.Start(number);
        }

        store.Start(5);
        store.AwaitReady();
        AwaitMoves(store, 5);
        Assert.All(keyspaces, keyspace => Assert.Equal("252", Read(store, 5, keyspace, "a")));
        Write(store, 5, "unused126", "a", "first");
        Assert.InRange(store[5].Uplink.Topology.PastGoals.Length, 1, 10);
        store.Stop();
    }

    [Fact]
    public void Datacenters_CanBeReplaced_MoreOftenThanAStoreCanHaveDatacenters()
    {
        const int last = Topology.MaxDatacenters + 4;
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = 2, Spares = last - 3 });
        Write(store, 1, "default", "a", "1");
        for (var old = 3; old < last;)
        {
            // The harness names a datacenter after its number, and the store skips those that collide with dc1 and dc2.
            var next = old == Topology.MaxDatacenters ? old + 3 : old + 1;
            store.Configure(next, own => own with { Peers = ["dc1", "dc2", $"dc{next}"] });
            store.Join(next, Change(store, 1, new DatacenterChange(DatacenterChangeKind.Add, $"dc{next}") { InsteadOf = $"dc{old}" }).Join!);
            store.AwaitReady();
            Change(store, 1, new DatacenterChange(DatacenterChangeKind.Remove, $"dc{old}"));
            store.Stop(old);
            old = next;
        }

        Assert.Equal("1", Read(store, last, "default", "a"));
        Assert.InRange(store.DiskOf(1).Content("/data/dc1/history.bin").Length, 1, 256);
        store.Stop();
    }

    [Fact]
    public void Machine_CanBeReplaced_MoreOftenThanIncarnationsAreRemembered()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = 2 });
        Write(store, 1, "default", "a", "1");
        for (var i = 0; i < OrleansStore.Datacenters.Identity.MemberIncarnation.MaxPrevious + 3; i++)
        {
            store.Replace(3);
            store.AwaitReady();
        }

        Change(store, 1, new DatacenterChange(DatacenterChangeKind.Set, "dc3") { Weight = 2 });
        Assert.Equal("1", Read(store, 3, "default", "a"));
        store.Stop();
    }

    [Fact]
    public void Keyspaces_CanComeAndGo_MoreOftenThanAStoreCanHaveKeyspaces()
    {
        using var store = new VirtualCluster(new() { Seed = 4, BucketCount = 2 });
        for (var i = 0; i < Topology.MaxKeyspaces + 10; i++)
        {
            Put(store, 1, new KeyspaceWish("orders") { Buckets = 1, Primary = "dc1" });
            Put(store, 1, new KeyspaceWish("orders") { Primary = "dc2" });
            Delete(store, 1, "orders");
        }

        Assert.InRange(store[1].Uplink.Topology.Encode().Length, 1, 256);
        store.Stop();
    }
}
