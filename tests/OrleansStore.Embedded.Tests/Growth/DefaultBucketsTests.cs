using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>The keyspace <c>default</c> of a new store grows, and a silo whose settings name no count takes that of its store.</summary>
[Trait("Category", "Simulation")]
public sealed class DefaultBucketsTests
{
    private const string Default = "default";
    private static readonly string[] Keys = [.. Enumerable.Range(0, 40).Select(static number => $"key{number}")];

    [Theory]
    [InlineData(null, 1, 1)]
    [InlineData(null, 4, 3)]
    [InlineData(64, 64, 1)]
    [InlineData(64, 64, 3)]
    [InlineData(1, 1, 2)]
    [InlineData(2, 8, 3)]
    public void RebuiltSilo_TakesTheBucketsOfItsStore_AndKeepsThem(int? founded, int inUse, int rebuilt)
    {
        using var store = CreateFilled(founded);
        if (inUse > (founded ?? 1))
        {
            GrowingKeyspaceTests.Split(store, Default, inUse);
        }

        store.Configure(rebuilt, static own => own with { BucketCount = null });
        store.Wipe(rebuilt);
        store.Restart(rebuilt);
        store.Kill((rebuilt % 3) + 1);

        Assert.Equal((inUse, founded is null), (store[rebuilt].BucketCount, store[rebuilt].Uplink.Topology.DefaultGrows));
        Assert.All(Keys, key => Assert.Equal(key, Read(store, rebuilt, Default, key)));
    }

    [Fact]
    public void Requests_ThatArriveBeforeTheStoreIsFound_AreRoutedByItsBuckets()
    {
        using var store = CreateFilled(buckets: 8);
        store.Configure(3, static own => own with { BucketCount = null });
        store.Cut(3);
        store.Replace(3);
        store.RunUntil(() => store.Find(3) is not null);
        var (early, context) = (store[3].Store, VirtualCluster.Context(TimeSpan.FromMinutes(1)));
        var writes = Keys.Select(key => store.Begin(3, () => early.WriteAsync(Transaction.Of(PutOf(key, "new")), default, context, default).AsTask())).ToList();
        var list = store.Begin(3, () => early.ScanAsync(new(NamespaceId.Default), context, default).AsTask());
        store.World.RunFor(TimeSpan.FromSeconds(1));

        store.Heal(3);

        Assert.All(writes, write => Assert.Equal(WriteStatus.Applied, store.Finish(write).Result.Status));
        Assert.Equal(Keys.Length, store.Finish(list).Records.Length);
        Assert.All(Keys, key => Assert.Equal("new", Read(store, 1, Default, key)));
    }

    [Fact]
    public void Watch_IsRefused_WhileTheStoreCannotBeFound()
    {
        using var store = CreateFilled(buckets: 8);
        store.Configure(3, static own => own with { BucketCount = null });
        store.Cut(3);
        store.Replace(3);
        store.RunUntil(() => store.Find(3) is not null);

        var refusal = Assert.Throws<StoreException>(
            () => store.Run(3, () => store[3].Store.WatchAsync(WatchRequest.ForPrefix("key"), new(), default).FirstAsync().AsTask()));

        Assert.Equal(ErrorCode.Unavailable, refusal.Code);
        Assert.Contains("no connection to dc1, dc2", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "auto")]
    [InlineData(8, "8")]
    public void RebuiltSilo_IsToldTheSetting_IfItNamesAnotherCount(int? founded, string setting)
    {
        using var store = new VirtualCluster(new() { BucketCount = founded });

        store.Configure(3, static own => own with { BucketCount = 64 });
        store.Replace(3);

        store.RunUntil(
            () => store.Find(3)?.Store.NotReadyReason?.Contains($"the store was created with --buckets {setting}", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void SettingsWithoutACount_AcceptAnyStoredCount_ButACountMustMatch()
    {
        var draft = new TopologyDraft { Datacenters = [new Datacenter(new DatacenterId(1), "dc1")] };
        var (growing, fixedCount) = (Topology.Create(draft with { DefaultGrows = true }), Topology.Create(draft with { BucketCount = 8 }));

        Assert.Empty(TopologyComparison.Differences(stored: fixedCount, configured: growing));
        Assert.Single(TopologyComparison.Differences(stored: growing, configured: fixedCount));
    }

    private static VirtualCluster CreateFilled(int? buckets)
    {
        var store = new VirtualCluster(new() { BucketCount = buckets });
        Array.ForEach(Keys, key => Write(store, 1, Default, key, key));
        return store;
    }
}
