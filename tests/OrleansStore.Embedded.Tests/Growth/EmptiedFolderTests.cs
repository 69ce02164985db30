using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A start with an empty folder, as on a volume that was not mounted, does not shut out a former folder that the store still needs.</summary>
[Trait("Category", "Simulation")]
public sealed class EmptiedFolderTests
{
    private const string Orders = "orders";

    // The lowest datacenter dials its peers, and the highest is dialled.
    [Theory]
    [InlineData(1, "dc1")]
    [InlineData(3, "dc3")]
    [InlineData(2, "dc1,dc2")]
    public void FormerFolder_CanReturn_IfAKeyspaceHasNoMajorityWithoutIt(int emptied, string voters)
    {
        using var store = new VirtualCluster(new() { BucketCount = 2 });
        store.PutKeyspace(new KeyspaceWish(Orders) { Buckets = 1, Policy = new() { Synchronous = [.. voters.Split(',')] } });
        Write(store, 1, Orders, "key", "kept");

        var former = StartEmpty(store, emptied);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Contains("last copy", store[emptied].Store.NotReadyReason, StringComparison.Ordinal);
        store.Restart(emptied, former);
        Assert.Equal("kept", Read(store, 2, Orders, "key"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void EmptyFolder_IsNotAdmitted_WhileThatWouldFreezeTheTopology(bool hasFormerFolder)
    {
        // The only bucket is in three of the five datacenters, but all five vote on topologies.
        using var store = new VirtualCluster(new() { Datacenters = 5, BucketCount = 1 });
        var map = store[1].Buckets.Placement;
        var numbers = store.Numbers.OrderBy(number => map.IsHeldBy(map.AllBuckets[0], VirtualCluster.IdOf(number))).ToList();
        numbers[..2].ForEach(number => store.Kill(number));

        var former = StartEmpty(store, numbers[2]);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Contains("vote on topology changes", store[numbers[2]].Store.NotReadyReason, StringComparison.Ordinal);
        if (hasFormerFolder)
        {
            store.Kill(numbers[2]);
            store.MachineOf(numbers[2]).Disk = former;
            store.Start(numbers[2]);
        }
        else
        {
            numbers[..2].ForEach(number => store.MachineOf(number).Wipe());
            numbers[..2].ForEach(number => store.Start(number));
        }

        store.AwaitReady();
        Assert.True(store.Run(numbers[2], () => store[numbers[2]].Store.PutKeyspaceAsync(new KeyspaceWish(Orders) { Buckets = 1 }, default).AsTask()).IsNew);
    }

    [Fact]
    public void FormerFolder_CanReturn_IfAMajorityStartedEmpty()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2 });
        Write(store, 1, Keyspace.DefaultName, "key", "kept");

        var former = StartEmpty(store, 1);
        StartEmpty(store, 3);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        // One of the two is enough, and the other is then rebuilt.
        store.Restart(1, former);
        Assert.Equal("kept", Read(store, 3, Keyspace.DefaultName, "key"));
    }

    // The third datacenter is admitted, but its disk is so slow that it is still empty when it connects to the second.
    [Fact]
    public void EmptyFolder_DoesNotLearnOfTheStore_FromAnotherThatWasAdmitted()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2 });
        Write(store, 1, Keyspace.DefaultName, "key", "kept");
        StartEmpty(store, 3);
        store.RunUntil(() => store.Find(3) is not null);
        var disk = new TaskCompletionSource();
        store.DiskOf(3).Latency = _ => new ValueTask(disk.Task);
        store.World.RunFor(TimeSpan.FromSeconds(3));

        var former = StartEmpty(store, 2);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        disk.SetResult();
        store.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal((store[1].Uplink.StoreId, StoreId.None), (store[3].Uplink.StoreId, store[2].Uplink.StoreId));
        store.Restart(2, former);
        Assert.Equal("kept", Read(store, 3, Keyspace.DefaultName, "key"));
    }

    [Fact]
    public void EmptyFolder_IsNotAdmitted_ByASiloThatNeverMetTheFormerOne()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Spares = 2 });
        store.Join(4, Change(store, DatacenterChangeKind.Add, "dc4").Join!);
        store.AwaitReady();
        store.PutKeyspace(new KeyspaceWish(Orders) { Buckets = 1, Policy = new() { Synchronous = ["dc4"] } });
        Write(store, 1, Orders, "key", "kept");
        var join = Change(store, DatacenterChangeKind.Add, "dc5").Join!;
        store.World.RunFor(TimeSpan.FromSeconds(1));

        store.Configure(4, own => own with { Join = join });
        var former = StartEmpty(store, 4);
        store.Join(5, join);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(StoreId.None, store[4].Uplink.StoreId);
        store.Restart(4, former);
        Assert.Equal("kept", Read(store, 1, Orders, "key"));
    }

    [Fact]
    public void EmptyFolder_IsNotAdmitted_ByAFounderThatWasDownWhileTheFormerOneRan()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Spares = 1 });
        store.PutKeyspace(new KeyspaceWish(Orders) { Buckets = 1, Policy = new() { Synchronous = ["dc1"] } });
        Write(store, 1, Orders, "key", "kept");
        var join = Change(store, DatacenterChangeKind.Add, "dc4").Join!;
        store.World.RunFor(TimeSpan.FromSeconds(1));
        store.Stop(3);
        store.Join(4, join);
        Put(store, 1, new KeyspaceWish(Orders) { Policy = new() { Synchronous = ["dc4"] } });
        store.World.RunFor(TimeSpan.FromSeconds(20));

        var former = StartEmpty(store, 4);
        store.Start(3);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(StoreId.None, store[4].Uplink.StoreId);
        store.Restart(4, former);
        Assert.Equal("kept", Read(store, 1, Orders, "key"));
    }

    [Fact]
    public void FirstFolder_IsNotToldToDeleteKeyspaces_WhileItWaitsForAMember()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Spares = 1 });
        store.PutKeyspace(new KeyspaceWish(Orders) { Buckets = 1, Policy = new() { Synchronous = ["dc3"] } });
        var join = Change(store, DatacenterChangeKind.Add, "dc4").Join!;
        Put(store, 1, new KeyspaceWish(Orders) { Policy = new() { Synchronous = ["dc4"] } });
        store.Kill(3);

        store.Join(4, join);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Contains("waits until all other silos have confirmed", store[4].Store.NotReadyReason, StringComparison.Ordinal);
        store.Start(3);
        store.AwaitReady();
    }

    private static MemoryDisk StartEmpty(VirtualCluster store, int number)
    {
        var former = store.DiskOf(number);
        store.Kill(number, CrashLoss.Nothing);
        store.MachineOf(number).Wipe();
        store.Start(number);
        return former;
    }
}
