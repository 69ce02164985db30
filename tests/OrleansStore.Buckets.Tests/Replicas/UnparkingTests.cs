using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Driving;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class UnparkingTests
{
    [Fact]
    public void Leader_ProposesAnUpgrade_InATurnWithoutAnotherInput()
    {
        var (group, proxy) = (new ReplicaGroup(), new HeartbeatProxy());
        group.Elect(1);
        group.Tick(20);
        var leader = group[1].Replica;
        Assert.True(leader.TryPark(proxy, out _));

        group.Advance(TimeSpan.FromMilliseconds(50));
        leader.Unpark(group.Time.Now, proxy);
        leader.FeatureFloor = FeatureLevels.Coordination;
        leader.Flush();
        group.Settle();

        Assert.Equal(FeatureLevels.Coordination, leader.State.FeatureLevel);
    }
}
