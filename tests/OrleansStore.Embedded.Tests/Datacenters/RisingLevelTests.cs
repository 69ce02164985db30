using OrleansStore.Embedded.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A new bucket has the first feature level until its leader raises it.</summary>
[Trait("Category", "Simulation")]
public sealed class RisingLevelTests
{
    private static readonly ClusterSettings Distant = new() { BucketCount = 4, Latency = TimeSpan.FromMilliseconds(40) };

    public static TheoryData<int, int> Callers => new() { { 1, 1 }, { 2, 1 }, { 3, 1 }, { 1, 8 }, { 2, 8 }, { 3, 8 } };

    [Theory]
    [MemberData(nameof(Callers))]
    public void NewFeature_Works_AsSoonAsANewStoreIsReady(int through, int keys)
    {
        using var store = new VirtualCluster(Distant, starts: false);
        store.Numbers.ToList().ForEach(number => store.Start(number));
        store.RunUntil(() => store.Find(through) is { Store.NotReadyReason: null });

        AssertCountsOnce(store, through, keys);
    }

    private static void AssertCountsOnce(VirtualCluster store, int through, int keys)
    {
        var result = Count(store, through, keys);
        Assert.Equal(WriteStatus.Applied, result.Status);
        Assert.Equal(Enumerable.Repeat<long?>(1, keys), result.Steps.Select(step => step.Number));
    }

    // An increment with an initial expiry needs level 3.
    private static WriteResult Count(VirtualCluster store, int through, int keys) => Commit(store, through, "default", new Transaction(
        [], [.. Enumerable.Range(0, keys).Select(i => Operation.Increment($"hits-{i}").WithInitialExpiry(Expiry.After(TimeSpan.FromHours(1))))]));
}
