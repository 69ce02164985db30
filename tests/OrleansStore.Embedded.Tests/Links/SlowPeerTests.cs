using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Peers;
using static OrleansStore.Embedded.Tests.Harness.Identities;

namespace OrleansStore.Embedded.Tests.Links;

[Trait("Category", "Simulation")]
public sealed class SlowPeerTests
{
    [Fact]
    public void SuspectPeer_LosesNoPayload_AndIsUpWithItsFirstEcho()
    {
        using var links = new VirtualLinks(2);
        links.RunUntilAllUp();
        links[2].Process.Pause();
        links.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(LinkState.Down, links.State(1, 2));
        Assert.True(links[1].Links.TrySend(Dc(2), LinkClass.Bulk, [1]));

        links[2].Process.Resume();
        links.RunUntilAllUp(0.4);

        links.World.RunUntil(() => links[2].Handler.Count == 1, TimeSpan.FromSeconds(1));
        Assert.Single(links[2].Handler.Changes);
    }

    [Fact]
    public void Timeout_FollowsAStarvedPeer_AndReturnsToNormal()
    {
        using var links = new VirtualLinks(2);
        links.RunUntilAllUp();
        for (var pause = 400; pause <= 1600; pause += 100)
        {
            links.World.RunFor(TimeSpan.FromMilliseconds(370));
            links[2].Process.Pause();
            links.World.RunFor(TimeSpan.FromMilliseconds(pause));
            links[2].Process.Resume();
        }

        links.World.RunFor(TimeSpan.FromSeconds(3.5));
        Assert.All(links.Nodes, node => Assert.Single(node.Handler.Changes));

        links[2].Process.Pause();
        links.World.RunUntil(() => links.State(1, 2) == LinkState.Down, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void IdleLeader_KeepsItsLease_OnALongLine()
    {
        // A wire of this network carries one flush at a time, so round trips take from 200 to 400 ms.
        using var store = new VirtualCluster(new() { Latency = TimeSpan.FromMilliseconds(100), BucketCount = 1 });
        store.Run(1, (service, context) => service.ReadAsync(StoreKey.FromText("a"), ReadConsistency.Linearizable, context, CancellationToken.None));
        store.World.RunFor(TimeSpan.FromSeconds(2));

        for (var sample = 0; sample < 200; sample++)
        {
            store.World.RunFor(TimeSpan.FromMilliseconds(17));
            Assert.Single(Enumerable.Range(1, 3), number => store[number].Buckets.LeaseEndOf(new BucketId(0)) is not null);
        }
    }
}
