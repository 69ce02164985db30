using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using static OrleansStore.Consensus.Tests.Distance.DistanceSteps;

namespace OrleansStore.Consensus.Tests.Distance;

/// <summary>The read lease of a follower, and the duties of the voters that grant it.</summary>
[Trait("Category", "Unit")]
public sealed class ReadLeaseTests
{
    private static readonly TimeSpan Instant = TimeSpan.FromTicks(1);
    private static readonly int LeaseTicks = (int)(Lease / TestGroup.TickInterval);

    [Fact]
    public void Lease_CountsFromTheRequest()
    {
        var group = Start();
        group.Delay(RaftMessageType.ReadLeaseGrant);
        group.RequestLease(2);
        group.Advance(Lease / 2);
        group.DeliverDelayed();
        Assert.True(group.HasLease(2));

        group.Advance(Lease / 2);
        Assert.False(group.HasLease(2));
    }

    [Fact]
    public void Lease_AllowsForClockDrift()
    {
        var group = Start();
        group.RequestLease(2);
        group.Advance(TrustedLease - Instant);
        Assert.True(group.HasLease(2));

        group.Advance(Instant);
        Assert.False(group.HasLease(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lease_NeedsTheGrantsOfAMajorityWithTheLeader(bool isLeaderLate)
    {
        var group = Start(5);
        group.Delays = message => message.Type == RaftMessageType.ReadLeaseGrant && (message.From.Value == 1) == isLeaderLate;
        group.RequestLease(2);
        Assert.False(group.HasLease(2));

        group.DeliverDelayed();
        Assert.True(group.HasLease(2));
    }

    [Fact]
    public void Learner_DoesNotCountItself()
    {
        var group = Start(4);
        group.Demote(4);
        group.Delays = message => message.From.Value is 2 or 3;
        group.RequestLease(4);
        Assert.False(group.HasLease(4));

        group.DeliverDelayed();
        Assert.True(group.HasLease(4));
    }

    [Fact]
    public void Holder_IgnoresAGrantFromBeforeItsRestart()
    {
        var group = Start();
        group.Delay(RaftMessageType.ReadLeaseGrant);
        group.RequestLease(2);
        Assert.Single(group.Delayed);
        group[2].Restart(group.Now);
        group.Tick(TestGroup.HeartbeatTicks);
        group.DeliverDelayed();
        Assert.False(group.HasLease(2));

        group.RequestLease(2);
        Assert.True(group.HasLease(2));
    }

    [Fact]
    public void Commit_WaitsForEveryHolder_UntilItsLeaseHasEnded()
    {
        var group = Start();
        group.RequestLease(2);
        group.RequestLease(3);
        group[3].IsCut = true;
        group.Propose(1, "a");
        group.Tick(LeaseTicks - 1);
        Assert.Empty(group[1].Applied);

        group.Tick(1);
        Assert.Single(group[1].Applied);
        Assert.Single(group[2].Applied);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Grant_IsAPromiseNotToVote(int granter)
    {
        var group = Start(5);
        group.Advance(Lease / 3);
        group.RequestLease(2);

        AssertVotesOnlyAfterALease(group, granter);
    }

    [Fact]
    public void PromiseOfTheLeader_SurvivesARestart()
    {
        var group = Start(5);
        group.RequestLease(2);
        group[1].Restart(group.Now);

        AssertVotesOnlyAfterALease(group, 1);
    }

    [Fact]
    public void Leader_GrantsOnlyAfterACommitInItsTerm()
    {
        var group = Start();
        group[1].IsCut = true;
        group.Advance(Lease);
        group.Delay(RaftMessageType.VoteResponse);
        group[2].Core.Campaign(group.Now);
        group.Settle();
        group[2].HoldsWrites = true;
        group.DeliverDelayed();
        group.RequestLease(3);
        Assert.NotNull(group[2].Core.LeaseEndAt(group.Now));
        Assert.False(group.HasLease(3));

        group[2].HoldsWrites = false;
        group.Tick(TestGroup.HeartbeatTicks);
        Assert.True(group.HasLease(3));
    }

    [Fact]
    public void Transfer_WaitsForTheLeasesToEnd_WhileWritesGoOn()
    {
        var group = Start();
        group.RequestLease(3);
        group[1].Core.TransferLeadership(group.Now, new ReplicaId(2));
        group.Tick(LeaseTicks - 1);
        group.Propose(1, "a");
        Assert.False(group.HasLease(3));

        group.Tick(1);
        Assert.Same(group[2], group.Leader);
    }

    [Fact]
    public void PostponedTransfer_IsDropped_WhenItsTargetBecomesUnreachable()
    {
        var group = Start();
        group.RequestLease(3);
        group[1].Core.TransferLeadership(group.Now, new ReplicaId(2));
        group[2].IsCut = true;
        group[1].Core.ReportUnreachable(group.Now, new ReplicaId(2));
        group.Tick(3 * LeaseTicks);

        Assert.True(group.HasLease(3));
    }

    [Fact]
    public void Leader_GrantsNothing_AfterTimeoutNow()
    {
        var group = Start();
        group.Delay(RaftMessageType.TimeoutNow);
        group[1].Core.TransferLeadership(group.Now, new ReplicaId(2));
        group.Tick(2 * TestGroup.ElectionTimeoutTicks);
        group.RequestLease(3);

        Assert.Equal(ReplicaId.None, group[1].Core.TransferTarget);
        Assert.False(group.HasLease(3));
    }

    [Fact]
    public void ChangeOfMembers_WaitsForTheLeasesToEnd()
    {
        var group = Start();
        group.RequestLease(2);
        Assert.Equal(ProposeStatus.Throttled, group.Demote(3));

        group.Tick(LeaseTicks);
        Assert.False(group.HasLease(2));
        Assert.Equal(ProposeStatus.Appended, group.Demote(3));

        group.Tick(LeaseTicks);
        Assert.True(group.HasLease(2));
    }

    [Fact]
    public void Leader_GrantsNothing_WhileTheMembersChange()
    {
        var group = Start();
        group.Demote(3, ConfigTransition.JointExplicit);
        group.RequestLease(2);
        Assert.False(group.HasLease(2));

        group[1].Core.ProposeConfigChange(group.Now, ConfigChange.LeaveJoint);
        group.Tick(TestGroup.HeartbeatTicks);
        Assert.True(group.HasLease(2));
    }

    [Fact]
    public void Sleep_WaitsForTheLeasesToEnd()
    {
        var group = Start();
        group.RequestLease(2);
        group[2].Core.ReadLease.IsWanted = false;
        group.Tick(LeaseTicks - 1);
        Assert.False(group[1].Core.TryHibernate(group.Now, []));

        group.Tick(1);
        Assert.True(group[1].Core.TryHibernate(group.Now, []));
    }

    [Fact]
    public void LaggingHolder_LosesItsLease_UntilItHasCaughtUp()
    {
        var group = Start();
        group.RequestLease(3);
        group[3].HoldsWrites = true;
        group.Propose(1, "a");
        group.Tick(LeaseTicks + (2 * TestGroup.HeartbeatTicks));
        Assert.False(group.HasLease(3));
        Assert.Single(group[1].Applied);

        group[3].HoldsWrites = false;
        group.Tick(TestGroup.HeartbeatTicks);
        Assert.True(group.HasLease(3));
    }

    [Fact]
    public void Holder_KeepsItsLease_UnderSteadyWritesAtARoundTripOf300Milliseconds()
    {
        var group = Start();
        var inFlight = new Queue<List<RaftMessage>>([[], [], []]);
        group[3].Core.ReadLease.IsWanted = true;
        group.Delays = _ => true;
        for (var tick = 0; tick < 6 * LeaseTicks; tick++)
        {
            group.Tick(1);
            group.Propose(1, "a");
            inFlight.Dequeue().ForEach(message => group[(int)message.To.Value].Core.Step(group.Now, message));
            Assert.True(tick < 2 * LeaseTicks || group.HasLease(3), $"there is no lease at tick {tick}");
            group.Settle();
            inFlight.Enqueue([.. group.Delayed]);
            group.Delayed.Clear();
        }
    }

    [Fact]
    public void Holders_DoNotPreventAnElection_WhenTheLeaderIsLost()
    {
        var group = Start(5);
        int[] followers = [2, 3, 4, 5];
        Array.ForEach(followers, group.RequestLease);
        group[1].IsCut = true;
        group.Tick(3 * TestGroup.ElectionTimeoutTicks);

        Assert.NotSame(group[1], group.Leader);
        Assert.All(followers, id => Assert.True(group.HasLease(id)));
    }

    private static void AssertVotesOnlyAfterALease(TestGroup group, int id)
    {
        var (voter, last) = (group[id].Core, group[id].Core.LastEntry);
        var request = new RaftMessage
        {
            Type = RaftMessageType.Vote, From = new ReplicaId(5), To = voter.Id, Term = voter.Term.Next, Index = last.Index, LogTerm = last.Term,
        };
        group.Advance(Lease - Instant);
        group.Deliver(request);
        Assert.NotEqual(request.From, voter.Vote);

        group.Advance(Instant);
        group.Deliver(request);
        Assert.Equal(request.From, voter.Vote);
    }
}
