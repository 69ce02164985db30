using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Datacenters that are not members say why, in virtual time.</summary>
[Trait("Category", "Integration")]
public sealed class RemovalTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    // dc1 dials all of its links, and dc4 none.
    [Theory, InlineData(1, false), InlineData(4, false), InlineData(1, true), InlineData(4, true)]
    public void RemovedDatacenter_SaysSo_AlsoAfterARestartWithoutTheOthers(int leaving, bool isDown)
    {
        using var store = new VirtualCluster(new() { Datacenters = 4, Seed = 5, BucketCount = 4 });
        Write(store, leaving, "default", "a", "1");
        store.World.RunFor(TimeSpan.FromSeconds(10));
        if (isDown)
        {
            store.Kill(leaving, CrashLoss.All);
        }

        Change(store, 2, new DatacenterChange(DatacenterChangeKind.Drain, $"dc{leaving}"));
        Change(store, 2, new DatacenterChange(DatacenterChangeKind.Remove, $"dc{leaving}"));
        if (isDown)
        {
            store.Start(leaving);
        }

        AssertRemoved(store, leaving);
        Assert.Equal("1", Read(store, 2, "default", "a"));

        for (var number = 1; number <= 4; number++)
        {
            store.Kill(number, CrashLoss.All);
        }

        store.Start(leaving);
        AssertRemoved(store, leaving);
    }

    [Fact]
    public void DifferentPeerLists_AreReportedWithTheDatacenterThatDiffers()
    {
        using var store = new VirtualCluster(new() { Seed = 6, BucketCount = 4 });
        store.Configure(2, own => own with { Peers = ["dc1", "dc2"] });

        store.Replace(2);

        store.World.RunUntil(() => Reports(2, "dc1 lists dc3, which dc2 does not") && Reports(3, "dc3 lists dc3, which dc2 does not"), Timeout);
        store.World.RunUntil(() => Reports(1, "dc1 lists dc3, which dc2 does not"), Timeout);
        store.Configure(2, own => own with { Peers = null });
        store.Replace(2);
        store.AwaitReady();

        bool Reports(int number, string text) =>
            store.Find(number)?.Store.Readiness.Reasons.Any(reason => reason.Text.Contains(text, StringComparison.Ordinal)) == true;
    }

    private static void AssertRemoved(VirtualCluster store, int number)
    {
        store.World.RunUntil(() => store.Find(number)?.Store.Readiness.Reasons is [{ Code: ReadinessCodes.Removed, IsBlocking: true }], Timeout);
        store.World.RunUntil(() => store.LogOf(number).Lines.Any(static line => line.Text.Contains("its data deleted", StringComparison.Ordinal)), Timeout);
        Assert.True(store.AdviseStop(number).IsSafe);
        Action[] requests =
        [
            () => Read(store, number, "default", "a", ReadConsistency.Eventual),
            () => Write(store, number, "default", "a", "2"),
            () => Put(store, number, new KeyspaceWish("orders")),
            () => store.Run(number, static (datacenter, _) => datacenter.GetTopologyAsync()),
        ];
        Assert.All(requests, request => Assert.Contains("was removed", Assert.Throws<StoreException>(request).Message, StringComparison.Ordinal));
        Assert.Null(store.Failure);
    }
}
