using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class AutomaticSplitTests
{
    private const string Orders = "orders";

    private static readonly string Value = new('x', 16 << 10);
    private static readonly KeyspacePolicy Small = new() { SplitBytes = 64 << 10, MaxBuckets = 8 };

    [Theory]
    [InlineData(Orders)]
    [InlineData("default")]
    public void LargeBuckets_Split_UpToTheLimit(string name)
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 2 });
        Put(store, 1, new KeyspaceWish(name) { Buckets = 2 });
        Assert.Equal(name == Orders ? 1 << 30 : 0, store[1].Splits.Describe(name).SplitBytes);
        Assert.Equal(Small, Put(store, 1, new KeyspaceWish(name) { Policy = Small }).Policy);
        var keys = Enumerable.Range(0, 96).Select(static key => $"key{key}").ToList();

        keys.ForEach(key => Write(store, 1, name, key, Value));
        store.RunUntil(() => store[1].Splits.Describe(name).Buckets == 8);
        store.World.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(8, store[1].Splits.Describe(name).WantedBuckets);
        Assert.All([2, 4, 8], count => Assert.Equal(8, Put(store, 1, new KeyspaceWish(name) { Buckets = count }).Buckets));
        Assert.All([1, 16], count => Assert.Equal(ErrorCode.KeyspaceDiffers, Refuse(() => Put(store, 1, new KeyspaceWish(name) { Buckets = count }))));

        Put(store, 1, new KeyspaceWish(name) { Policy = new() { MaxBuckets = 16 } });
        store.RunUntil(() => store[1].Splits.Describe(name).Buckets == 16);
        Assert.All(keys, key => Assert.Equal(Value, Read(store, 1, name, key)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void OneLargePartition_CausesNoSplit(int addedSilos)
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1, Spares = addedSilos });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 2, Policy = Small });
        store.Numbers.Skip(1).ToList().ForEach(number => store.AddSilo(number, seed: 1));
        for (var key = 0; key < 24; key++)
        {
            Write(store, 1, Orders, $"{{one}}{key}", Value);
        }

        store.World.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(2, store[1].Splits.Describe(Orders).WantedBuckets);
    }

    [Fact]
    public void KeyspacesThatAreDueTogether_DoubleTogether()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        var names = Enumerable.Range(0, 16).Select(static number => $"tenant{number}").ToList();
        names.ForEach(name => Put(store, 1, new KeyspaceWish(name) { Policy = Small with { MaxBuckets = 2 } }));

        names.ForEach(name => Write(store, 1, name, "key", new string('x', 80 << 10)));
        var time = TimeOf(store, () => store.RunUntil(() => names.TrueForAll(name => store[1].Splits.Describe(name).Buckets == 2)));

        Assert.InRange(time, TimeSpan.Zero, TimeSpan.FromSeconds(10));
    }
}
