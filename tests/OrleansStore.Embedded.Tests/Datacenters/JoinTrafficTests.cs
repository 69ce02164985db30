using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using Xunit.Abstractions;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>The cost of adding a datacenter, in virtual time. <c>JOIN_BUCKETS=1024,4096</c> measures two other sizes.</summary>
[Trait("Category", "Slow")]
public sealed class JoinTrafficTests(ITestOutputHelper output)
{
    [Fact, Trait("Category", "Long")]
    public void Traffic_GrowsInProportionToTheBuckets()
    {
        var sizes = (Environment.GetEnvironmentVariable("JOIN_BUCKETS") ?? "512,2048").Split(',').Select(int.Parse).ToArray();

        var perBucket = sizes.Select(MeasureBytesPerBucket).ToArray();

        Assert.InRange(perBucket[1], 1, 1.15 * perBucket[0]);
    }

    [Fact, Trait("Category", "Integration")]
    public void Join_WakesOnlyTheBucketsThatMove()
    {
        using var store = new VirtualCluster(new() { Datacenters = 5, BucketCount = 32, Spares = 1 });

        store.Join(6, Change(store, DatacenterChangeKind.Add, "dc6").Join!);
        store.AwaitReady();
        AwaitMoves(store, 1);

        var (before, after) = (PlacementMap.Create(FoundingTopology(5, 32)), PlacementMap.Create(store[1].Uplink.Topology));
        var moved = after.AllBuckets.Where(bucket => before.DatacentersOf(bucket).ToArray().Except(after.DatacentersOf(bucket).ToArray()).Any()).ToArray();
        var woken = after.AllBuckets.Where(bucket => Enumerable.Range(1, 6).Any(number => store[number].Buckets.StatusOf(bucket) is not null));
        Assert.InRange(moved.Length, 1, 31);
        Assert.Equal(moved, woken);
    }

    [Fact, Trait("Category", "Integration")]
    public void Buckets_Sleep_WhileTheAddedDatacenterHasNotStarted()
    {
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = 8, Spares = 1 });
        var join = Change(store, DatacenterChangeKind.Add, "dc4").Join!;
        for (var i = 0; i < 20; i++)
        {
            Write(store, 1, "default", $"key{i}", "1");
        }

        store.World.RunUntil(() => Enumerable.Range(1, 3).All(number => store[number].Buckets.Activity.Awake == 0), TimeSpan.FromSeconds(30));

        store.Join(4, join);
        store.AwaitReady();
        AwaitMoves(store, 1);
    }

    [Fact, Trait("Category", "Integration")]
    public void StoreOfOneDatacenter_CanGrow()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Seed = 3, BucketCount = 4, Spares = 2 });
        Write(store, 1, "default", "a", "1");

        foreach (var number in (int[])[2, 3])
        {
            store.Join(number, Change(store, 1, new DatacenterChange(DatacenterChangeKind.Add, $"dc{number}")).Join!);
            store.AwaitReady();
            AwaitMoves(store, 1);
        }

        store.Stop(1);
        Assert.Equal("1", Read(store, 3, "default", "a"));
    }

    private static Topology FoundingTopology(int datacenters, int buckets) => Topology.Create(new TopologyDraft
    {
        BucketCount = buckets,
        Datacenters = [.. Enumerable.Range(1, datacenters).Select(static number => new Datacenter(Identities.Dc(number), $"dc{number}"))],
    });

    private double MeasureBytesPerBucket(int buckets)
    {
        using var store = new VirtualCluster(new() { Latency = TimeSpan.FromMilliseconds(5), BucketCount = buckets, Spares = 1 });
        var before = store.Network.DeliveredBytes;
        var time = TimeOf(store, () =>
        {
            store.Join(4, Change(store, DatacenterChangeKind.Add, "dc4").Join!);
            store.World.RunUntil(() => store.Find(4) is { Store.NotReadyReason: null }, TimeSpan.FromHours(1));
            AwaitMoves(store, 1);

            // The buckets that moved last still send heartbeats, and these belong to the cost.
            store.World.RunFor(TimeSpan.FromSeconds(15));
        });
        var bytes = store.Network.DeliveredBytes - before;
        output.WriteLine($"{buckets} buckets: {time.TotalSeconds:F0} s, {bytes / 1e6:F1} MB, {bytes / buckets} bytes per bucket");
        return (double)bytes / buckets;
    }
}
