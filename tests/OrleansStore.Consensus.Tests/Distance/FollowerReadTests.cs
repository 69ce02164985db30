using OrleansStore.Consensus.Messages;
using static OrleansStore.Consensus.Tests.Distance.DistanceSteps;

namespace OrleansStore.Consensus.Tests.Distance;

/// <summary>When the term of a follower confirms the read index that it asks for.</summary>
[Trait("Category", "Unit")]
public sealed class FollowerReadTests
{
    [Theory]
    [InlineData(3, 1)]
    [InlineData(5, 0)]
    public void Asker_SavesTheRound_OnlyIfItIsAMajorityWithTheLeader(int voters, int answered)
    {
        var group = Start(voters);
        group.Advance(Lease);
        group.Delay(RaftMessageType.HeartbeatResponse);
        group[2].Core.ReadIndexAsFollower(group.Now, 1);
        group.Settle();
        Assert.Equal(answered, group[2].Reads.Count);

        group.DeliverDelayed();
        Assert.Single(group[2].Reads);
    }

    [Fact]
    public void DeposedLeader_GivesNoReadIndex_ToAnAskerOfAnotherTerm()
    {
        var group = Start();
        group[1].IsCut = true;
        group.Advance(Lease);
        group.Elect(2);
        group[3].Core.ReadIndexAsFollower(group.Now, 1);
        group.Collect();

        group[1].Core.Step(group.Now, Assert.Single(group.Take(RaftMessageType.ReadIndex)) with { To = group[1].Core.Id });
        group.Collect();

        Assert.Equal(RaftRole.Leader, group[1].Core.Role);
        Assert.Empty(group.Take(RaftMessageType.ReadIndexResponse));
    }

    [Fact]
    public void Asker_UsesOtherIds_AfterARestart()
    {
        var group = Start();
        var before = group[2].Core.ReadIndexAsFollower(group.Now, 1);
        group[2].Restart(group.Now);
        group.Tick(TestGroup.HeartbeatTicks);

        Assert.NotEqual(Assert.NotNull(before), Assert.NotNull(group[2].Core.ReadIndexAsFollower(group.Now, 1)));
    }
}
