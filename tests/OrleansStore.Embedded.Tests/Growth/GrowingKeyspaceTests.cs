using OrleansStore.Buckets.Replicas;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Replicas.Moves;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>How growing keyspaces are created, when they double, and where their buckets go.</summary>
[Trait("Category", "Simulation")]
public sealed class GrowingKeyspaceTests
{
    private const string Orders = "orders";

    [Theory]
    [InlineData(null, null, 64, 1)]
    [InlineData(null, 8, 64, 8)]
    [InlineData(64, 2, 64, 2)]
    [InlineData(64, null, 64, null)]
    [InlineData(1, null, 1, null)]
    [InlineData(128, 128, 128, null)]
    public void Keyspace_Grows_UnlessItIsCreatedWithACount(int? buckets, int? inUse, int shownBuckets, int? shownInUse)
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1 });

        var created = Put(store, 1, new KeyspaceWish(Orders) { Buckets = buckets, BucketsInUse = inUse });
        var again = Put(store, 1, new KeyspaceWish(Orders) { Buckets = shownBuckets, BucketsInUse = 4 });

        Assert.Equal((shownBuckets, shownInUse), (created.Buckets, created.BucketsInUse));
        Assert.Equal((shownBuckets, shownInUse, created.Changed), (again.Buckets, again.BucketsInUse, again.Changed));
    }

    [Fact]
    public void OtherCounts_AreRefused()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = null });

        Assert.All([0, -1, 3, 128], count => Assert.Equal(ErrorCode.BadRequest, Refuse(() => Put(store, 1, new(Orders) { BucketsInUse = count }))));
        Assert.Equal(ErrorCode.BadRequest, Refuse(() => Put(store, 1, new(Orders) { Buckets = 1, BucketsInUse = 1 })));
        Assert.All([1, 32, 128], count => Assert.Equal(ErrorCode.KeyspaceDiffers, Refuse(() => Put(store, 1, new("default") { Buckets = count }))));
    }

    [Theory]
    [InlineData(Orders)]
    [InlineData("default")]
    public void LargeKeyspace_DoublesByItself_UpToItsLimit(string name)
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = null });
        Put(store, 1, new KeyspaceWish(name) { Policy = new() { SplitBytes = 64 << 10, MaxBuckets = 4 } });
        var (keys, value) = (Enumerable.Range(0, 48).Select(static key => $"key{key}").ToList(), new string('x', 16 << 10));

        keys.ForEach(key => Write(store, 1, name, key, value));
        store.RunUntil(() => store[1].Splits.Describe(name).Buckets == 4);
        store.World.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal((64, 4, null), Put(store, 1, new KeyspaceWish(name)) is var status ? (status.Buckets, status.BucketsInUse, status.SplittingTo) : default);
        Assert.All(keys, key => Assert.Equal(value, Read(store, 1, name, key)));
    }

    [Theory]
    [InlineData(3, 0, 1024)]
    [InlineData(3, 1, 16)]
    [InlineData(4, 0, 16)]
    public void Keyspace_DoublesEarlier_IfMoreSilosCouldHoldIt(int datacenters, int addedSilos, long mebibytes)
    {
        using var store = new VirtualCluster(new() { Datacenters = datacenters, Spares = addedSilos, BucketCount = null });
        store.Numbers.Skip(datacenters).ToList().ForEach(number => store.AddSilo(number, seed: 1));
        Put(store, 1, new KeyspaceWish(Orders) { Policy = new() { SplitBytes = 0 } });
        Put(store, 1, new KeyspaceWish("named") { Policy = new() { Synchronous = ["dc2", "dc3"] } });

        Assert.All([Orders, "default"], name => Assert.Equal(mebibytes << 20, store[1].Splits.Describe(name).GrowthBytes));
        Assert.Equal(1 << 30, store[1].Splits.Describe("named").GrowthBytes);
    }

    [Theory]
    [InlineData(29, 0, false)]
    [InlineData(31, 0, true)]
    [InlineData(59, 1, false)]
    public void Replica_IsBusy_AfterAMinuteInWhichItsTurnsTookMoreThanHalf(int turnSeconds, int splits, bool isBusy)
    {
        var (start, before) = (new MonotonicTime(TimeSpan.TicksPerHour), TimeSpan.FromHours(1));

        var early = default(TurnShare).Add(start, before, 0).Add(start + TimeSpan.FromSeconds(20), before + TimeSpan.FromSeconds(20), 0);
        var whole = early.Add(start + TimeSpan.FromMinutes(1), before + TimeSpan.FromSeconds(turnSeconds), splits);

        Assert.Equal((false, isBusy), (early.IsBusy, whole.IsBusy));
    }

    [Theory]
    [InlineData("{cart}/", false)]
    [InlineData("cart/", true)]
    public void BusyReplica_CountsOnlyIfASplitDividesItsLoad(string prefix, bool isBusy)
    {
        var (start, halves) = (new MonotonicTime(TimeSpan.TicksPerHour), new HalfLoad(5_000, 5_000));
        var early = default(TurnShare).Add(start, TimeSpan.Zero, 0, halves);

        // Every tenth request is for another key.
        foreach (var key in Enumerable.Range(0, 200).Select(number => number % 10 == 0 ? $"{number}" : $"{prefix}{number}"))
        {
            halves = halves.Add(new WriteRequest(default, Transaction.Of(PutOf(key, "v")), MonotonicTime.Never), bucketSlots: 64);
        }

        Assert.Equal(isBusy, early.Add(start + TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(59), 0, halves).IsBusy);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    public void Children_SpreadOverAllDatacenters(int? buckets)
    {
        using var store = new VirtualCluster(new() { Datacenters = 5, BucketCount = 16 });
        var id = Put(store, 1, new KeyspaceWish(Orders) { Buckets = buckets, Primary = KeyspaceWish.Ring }).Id;
        var keys = Enumerable.Range(0, 48).Select(static key => $"key{key}").ToList();
        keys.ForEach(key => Write(store, 1, Orders, key, key));

        Split(store, Orders, 16);
        AwaitMoves(store, 1);

        var map = store[1].Buckets.Placement.In(id)!;
        Assert.All(keys, key => Assert.Equal(key, Read(store, 5, Orders, key)));
        Assert.Equal(5, map.Buckets.Select(map.PrimaryOf).Distinct().Count());
        Assert.All(map.Buckets, bucket => Assert.Equal(
            map.DatacentersOf(bucket).ToArray().Select(static each => each.Value).Order(),
            store[map.PrimaryOf(bucket).Value].Buckets.StatusOf(bucket)!.Value.Config.Voters.Select(static each => each.Datacenter).Order()));
    }

    // Release 0.7 reads versions up to 4, and takes a section of the topology that it does not know for damage. For version 5 it names the needed release.
    [Fact]
    public void BootstrapRecord_HasAVersionThatRelease07Refuses_IfAKeyspaceGrows()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = null });
        Write(store, 1, "default", "key", "value");

        Assert.Equal(5, store.DiskOf(1).Content("data/dc1/formation.bin")[4]);
    }

    internal static void Split(VirtualCluster store, string name, int buckets)
    {
        store.Run(1, () => store[1].Splits.SplitAsync(name, buckets, isDryRun: false, CancellationToken.None));
        store.RunUntil(() => store.Running.All(number => store[number].Splits.Describe(name).Buckets == buckets), TimeSpan.FromMinutes(5));
    }
}
