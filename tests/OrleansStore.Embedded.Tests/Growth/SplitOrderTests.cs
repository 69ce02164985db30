using OrleansStore.Placement;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class SplitOrderTests
{
    [Fact]
    public void Order_IsRefusedWithItsReason()
    {
        using var store = new SplittingStore(datacenters: 1, usesTables: false);
        AssertRefused("cannot be merged", 1);
        AssertRefused("power of two", 6);
        AssertRefused("power of two", 1 << 30);
        AssertRefused("has one bucket", 2, Keyspace.DefaultName);
        store.Cluster.DiskOf(1).ForeignBytes = store.Cluster.DiskOf(1).CapacityBytes - (32 << 20);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(ErrorCode.DiskFull, Refuse(() => store.Order(4)));
        Assert.Equal(2, store.Order(2).WantedBuckets);

        void AssertRefused(string reason, int buckets, string name = SplittingStore.Name) =>
            Assert.Contains(reason, Assert.Throws<StoreException>(() => store.Order(buckets, name)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Doubling_WaitsForAVoter_AndSaysSo()
    {
        using var store = new SplittingStore();
        store.Cluster.Kill(3);
        store.WriteAll("new");
        store.Order(4);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        var (buckets, wanted, split, reason) = store.Cluster[1].Splits.Describe(SplittingStore.Name);
        Assert.Equal((2, 4, 0, "dc3 cannot be reached."), (buckets, wanted, split, reason));
        store.Cluster.Start(3);
        store.Cluster.AwaitReady();
        store.AwaitCount(4);
        store.AssertAll("new");
    }
}
