using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;

namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Unit")]
public sealed class FollowedTopologyTests : ITopologyObserver
{
    private bool _refuses = true;

    [Fact]
    public async Task Adoption_IsComplete_OnlyWhenAllSubscribersHaveTheTopology()
    {
        var first = Topology.Create(new TopologyDraft { BucketCount = 2, ReplicationFactor = 1, Datacenters = [new Datacenter(new DatacenterId(1), "dc1")] });
        var (followed, next) = (new FollowedTopology(first, TimeProvider.System), first.Renew());
        using var subscription = followed.Subscribe(this);

        Assert.Throws<IOException>(() => followed.Change(next));
        var adoption = followed.WhenAdoptedAsync(next.Epoch, CancellationToken.None).AsTask();
        Assert.False(adoption.IsCompleted);

        _refuses = false;
        followed.Change(next);
        await adoption.WaitAsync(TimeSpan.FromMinutes(1));
    }

    void ITopologyObserver.OnTopologyChanged(Topology topology)
    {
        if (_refuses)
        {
            throw new IOException("The subscriber failed.");
        }
    }
}
