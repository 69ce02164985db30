using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Consensus.Tests;

/// <summary>Membership changes that meet a change of leadership.</summary>
public class MembershipTests
{
    private static readonly ConfigChange WithoutThird = new(ConfigTransition.JointImplicit, [new MemberChange(ConfigChangeType.Remove, new ReplicaId(3))]);

    [Fact]
    public void WaitingRead_IsAnswered_WhenTheVoterThatItWaitsForIsRemoved()
    {
        var group = new TestGroup(2);
        var leader = group.Elect(1);
        leader.ProposeConfigChange(group.Now, new(ConfigTransition.JointImplicit, [new MemberChange(ConfigChangeType.Remove, new ReplicaId(2))]));

        // The lease ends, so the read needs a round of heartbeats, which are lost.
        group.Advance(TimeSpan.FromSeconds(1));
        Assert.True(leader.ReadIndex(group.Now, 7));
        while (group.Collect())
        {
            group.Take(RaftMessageType.Heartbeat);
            group.DeliverSent();
        }

        Assert.Single(leader.Config.Members);
        Assert.Single(group[1].Reads);
        Assert.True(leader.TryHibernate(group.Now, []));
    }

    [Fact]
    public void JointConfiguration_IsLeft_WhenItTookEffectDuringATransferThatFailed()
    {
        var group = new TestGroup(3);
        var leader = group.Elect(2);
        Assert.Equal(ProposeStatus.Appended, leader.ProposeConfigChange(group.Now, WithoutThird).Status);
        leader.TransferLeadership(group.Now, new ReplicaId(1));
        while (group.Collect())
        {
            // The word to take over is lost.
            group.Take(RaftMessageType.TimeoutNow);
            group.DeliverSent();
        }

        Assert.True(leader.Config.IsJoint);
        Assert.Equal(new ReplicaId(1), leader.TransferTarget);

        group.Tick(30);
        Assert.Equal(RaftRole.Leader, leader.Role);
        Assert.False(leader.Config.IsJoint, $"still {leader.Config}");
        Assert.False(leader.Config.IsVoter(new ReplicaId(3)));
    }

    [Fact]
    public void JointConfiguration_IsLeftOnce_HoweverManyTicksPassBeforeTheEntryIsCommitted()
    {
        var group = new TestGroup(3);
        var leader = group.Elect(2);
        Assert.Equal(ProposeStatus.Appended, leader.ProposeConfigChange(group.Now, WithoutThird).Status);
        while (!leader.Config.IsJoint)
        {
            Assert.True(group.Collect());
            group.DeliverSent();
        }

        (group[1].IsCut, group[3].IsCut) = (true, true);
        var last = leader.LastEntry;
        for (var ticks = 0; ticks < TestGroup.HeartbeatTicks; ticks++)
        {
            leader.Tick(group.Now);
        }

        Assert.Equal(last, leader.LastEntry);
    }

    [Fact]
    public void Leader_OffersNoLeadership_WhileAConfigurationChangeIsNotApplied()
    {
        var group = new TestGroup(3);
        var leader = group.Elect(2);
        group.Tick(TestGroup.ElectionTimeoutTicks);
        leader.PreferredLeader = new ReplicaId(1);
        Assert.Equal(ProposeStatus.Appended, leader.ProposeConfigChange(group.Now, WithoutThird).Status);

        for (var ticks = 0; ticks < TestGroup.HeartbeatTicks; ticks++)
        {
            leader.Tick(group.Now);
        }

        Assert.Equal(ReplicaId.None, leader.TransferTarget);
        group.Settle();
        group.Tick(TestGroup.HeartbeatTicks);
        Assert.Equal(RaftRole.Leader, group[1].Core.Role);
    }

    // Seed 301716 of the simulation: the leader that had committed the new members died before all had heard of it.
    [Fact]
    public void Members_ElectALeader_WhenTheOneWithTheLongestLogDoesNotKnowThatTheyAreTheMembers()
    {
        var group = new TestGroup(4);
        var leader = group.Elect(2);
        group[4].IsCut = true;
        var change = new ConfigChange(ConfigTransition.JointImplicit, [new MemberChange(ConfigChangeType.Remove, new ReplicaId(4))]);
        Assert.Equal(ProposeStatus.Appended, leader.ProposeConfigChange(group.Now, change).Status);
        while (!leader.Config.IsJoint)
        {
            Assert.True(group.Collect());
            group.DeliverSent();
        }

        // The entry that leaves the joint configuration has reached both followers; one more reaches the first of them, sent before it is known that the other
        // is committed.
        Assert.Equal(ProposeStatus.Appended, leader.Propose(group.Now, "x"u8.ToArray()).Status);
        Assert.True(group.Collect());
        group.Deliver(group.Take(RaftMessageType.Append).Single(append => append.To == new ReplicaId(1) && !append.Entries.IsEmpty));
        group.DeliverSent();
        group.Collect();
        group.Sent.Clear();
        for (var ticks = 0; ticks < TestGroup.HeartbeatTicks; ticks++)
        {
            leader.Tick(group.Now);
        }

        group.Collect();
        group.Deliver(group.Take(RaftMessageType.Heartbeat).Single(heartbeat => heartbeat.To == new ReplicaId(3)));
        group[2].IsCut = true;
        group.Settle();
        Assert.True(group[1].Core.Config.IsJoint && group[1].Core.LastEntry.Index > group[3].Core.LastEntry.Index);
        Assert.False(group[3].Core.Config.IsJoint);

        group.Tick(120, 1, 3);
        Assert.Contains(RaftRole.Leader, new[] { group[1].Core.Role, group[3].Core.Role });
        Assert.False(group[1].Core.Config.IsJoint);
    }

    // Raft figure 3, log matching: only an entry of the same index and term says that the logs are equal up to it.
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Commit_IsLearnedFromAVote_OnlyIfTheLogHoldsThatEntry(ulong term, bool isLearned)
    {
        var group = new TestGroup(3);
        var leader = group.Elect(1);
        group[3].IsCut = true;
        Assert.Equal(ProposeStatus.Appended, leader.Propose(group.Now, "x"u8.ToArray()).Status);
        Assert.True(group.Collect());
        group.DeliverSent();
        var (voter, before) = (group[2].Core, group[2].Core.CommitIndex);
        var last = voter.LastEntry;
        Assert.True(last.Index > before && last.Term == new Term(1));

        group.Advance(TimeSpan.FromSeconds(2));
        voter.Step(group.Now, new RaftMessage
        {
            Type = RaftMessageType.PreVote, From = new ReplicaId(3), To = new ReplicaId(2), Term = new Term(2), Index = last.Index, LogTerm = last.Term,
            Commit = last.Index, Context = term,
        });
        Assert.Equal(isLearned ? last.Index : before, voter.CommitIndex);
    }
}
