using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A feature level reaches the leaders of the buckets a moment after the caller may rely on it.</summary>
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

    [Theory]
    [MemberData(nameof(Callers))]
    public void NewFeature_IsRefusedWithoutAWait_AndWorksAsSoonAsTheUpgradeIsFinalized(int through, int keys)
    {
        using var store = new VirtualCluster(Distant with { Program = new ProgramRelease(3, FeatureLevels.Coordination, "0.2.0") });
        store.RunUntil(() => store.Numbers.All(number => store[number].Uplink.FeatureFloor == FeatureLevels.Coordination));
        foreach (var number in store.Numbers)
        {
            store.Upgrade(number, ProgramRelease.Current);
            store.AwaitReady();
        }

        // The first request also elects the leaders.
        Count(store, through, keys);
        var started = store.Now;
        Assert.Equal(WriteStatus.NotUpgraded, Count(store, through, keys).Status);
        Assert.InRange(store.Now - started, TimeSpan.Zero, TimeSpan.FromSeconds(1));

        store.Run(through, static (datacenter, _) => datacenter.FinalizeUpgradeAsync(CancellationToken.None));

        AssertCountsOnce(store, through, keys);
    }

    [Fact]
    public void WaitForALevel_EndsBeforeTheDeadlineOfTheRequest()
    {
        using var store = new VirtualCluster(new() { Program = new ProgramRelease(3, FeatureLevels.Coordination, "0.2.0") });
        var (count, context) = (new ScanRequest(NamespaceId.Default, limit: 1).ToCount(), VirtualCluster.Context(TimeSpan.FromSeconds(1)));

        var time = TimeOf(store, () => Refuse(() => store.Run(1, (own, _) => own.ScanAsync(count, context, CancellationToken.None))));

        Assert.InRange(time, TimeSpan.Zero, context.Timeout);
    }

    private static void AssertCountsOnce(VirtualCluster store, int through, int keys)
    {
        var result = Count(store, through, keys);
        Assert.Equal(WriteStatus.Applied, result.Status);
        Assert.Equal(Enumerable.Repeat<long?>(1, keys), result.Steps.Select(step => step.Number));
    }

    // An increment with an initial expiry needs level 3, which only the leader checks.
    private static WriteResult Count(VirtualCluster store, int through, int keys) => Commit(store, through, "default", new Transaction(
        [], [.. Enumerable.Range(0, keys).Select(i => Operation.Increment($"hits-{i}").WithInitialExpiry(Expiry.After(TimeSpan.FromHours(1))))]));
}
