using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using static OrleansStore.Consensus.Tests.Distance.DistanceSteps;

namespace OrleansStore.Consensus.Tests.Distance;

/// <summary>When a follower may commit an entry before its leader does.</summary>
[Trait("Category", "Unit")]
public sealed class CommitOfferTests
{
    [Fact]
    public void Leader_OffersOnlyWhatIsDurableOnItsOwnDisk()
    {
        var group = Start();
        group.Delay(RaftMessageType.AppendResponse);
        group[1].HoldsWrites = true;
        group.ProposeOffered();
        Assert.Empty(group[2].Applied);

        group[1].HoldsWrites = false;
        group.Settle();
        Assert.Single(group[2].Applied);
        Assert.Empty(group[1].Applied);
    }

    [Fact]
    public void Leader_OffersTheDurablePart_WhileALaterEntryIsBeingWritten()
    {
        var group = Start();
        group[1].HoldsWrites = true;
        group.Delays = message => message.Type is RaftMessageType.AppendResponse or RaftMessageType.CommitOffer;
        LogIndex[] indexes = [group.ProposeOffered(), group.ProposeOffered()];
        group[1].HoldsWrites = false;
        group.Settle();

        Assert.Equal(indexes, group.Delayed.Where(message => message.To.Value == 2).Select(offer => offer.Index));
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 0)]
    [InlineData(5, 0)]
    public void Follower_Commits_OnlyIfItIsAMajorityWithTheLeader(int voters, int applied)
    {
        var group = Start(voters);
        group.Delay(RaftMessageType.AppendResponse);
        group.ProposeOffered();

        Assert.Equal(applied, group[2].Applied.Count);
    }

    [Fact]
    public void Learner_GetsNoOffer()
    {
        var group = Start(4);
        group.Demote(4);
        group.Delay(RaftMessageType.AppendResponse);
        group.ProposeOffered();

        Assert.Single(group[2].Applied);
        Assert.Empty(group[4].Applied);
    }

    [Fact]
    public void Follower_CommitsOnlyWhatIsDurableOnItsOwnDisk()
    {
        var group = Start();
        group.Delay(RaftMessageType.AppendResponse);
        group[2].HoldsWrites = true;
        var index = group.ProposeOffered();
        Assert.Equal(index.Previous, group[2].Core.CommitIndex);

        group[2].HoldsWrites = false;
        group.Settle();
        Assert.Equal(index, group[2].Core.CommitIndex);
    }

    [Fact]
    public void Follower_CommitsNoEntryOfAnEarlierTerm_WhenAnOfferOvertakesItsAppend()
    {
        var group = Start();
        group[1].IsCut = true;
        group.Propose(1, "lost");
        group.Advance(Lease);
        group.Elect(2);
        group[1].IsCut = false;
        group.Delay(RaftMessageType.Append);
        group.ProposeOffered(leader: 2);
        Assert.Equal(group[2].Core.Term, group[1].Core.Term);
        Assert.Empty(group[1].Applied);

        group.DeliverDelayed();
        group.Tick(TestGroup.HeartbeatTicks);
        Assert.Equal(["offered"], group[1].Applied);
    }

    [Fact]
    public void Follower_ForgetsAnOffer_WhenTheTermEnds()
    {
        var group = Start();
        group.Delay(RaftMessageType.Append);
        var index = group.ProposeOffered();
        group[1].IsCut = true;
        group.Advance(Lease);
        group.Delay(RaftMessageType.AppendResponse);
        group.Elect(2);

        Assert.Equal((index, index.Previous), (group[3].Core.DurableIndex, group[3].Core.CommitIndex));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ReadIndex_CoversOfferedEntries(bool hasLease)
    {
        var group = Start();
        group.Delay(RaftMessageType.AppendResponse);
        var index = group.ProposeOffered();
        group.Advance(hasLease ? TimeSpan.Zero : Lease);
        group[1].Core.ReadIndex(group.Now, 7);
        group.Settle();

        Assert.Equal(index, Assert.Single(group[1].Reads).Index);
    }

    [Fact]
    public void Leader_OffersNothing_WhileAReadLeaseRuns()
    {
        var group = Start();
        group.RequestLease(3);
        group[3].IsCut = true;
        group.ProposeOffered();

        Assert.True(group.HasLease(3));
        Assert.Empty(group[2].Applied);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leader_OffersNothing_WhileTheMembersChange(bool isJoint)
    {
        var group = Start();
        group.Delays = message => !isJoint && message.Type == RaftMessageType.AppendResponse;
        group.Demote(3, ConfigTransition.JointExplicit);
        group.Delay(RaftMessageType.AppendResponse);
        group.ProposeOffered();

        Assert.Equal(isJoint, group[1].Core.Config.IsJoint);
        Assert.Empty(group[2].Applied);
    }
}
