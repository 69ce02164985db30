using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>A follower that comes into memory takes part with its log, and brings its state up when there is time.</summary>
[Trait("Category", "Unit")]
public sealed class CatchUpTests
{
    private const int Writes = 100;

    // Raft, figure 2: neither a vote nor an acknowledgement needs the state machine.
    [Fact]
    public void Follower_Acknowledges_BeforeItsStateIsUpToDate()
    {
        var group = Filled();
        group.Restart(3);
        group.Settle();
        group[2].IsCut = true;

        var result = group.Write(1, Transaction.Of(Put("last", "1")));

        Assert.Equal(WriteStatus.Applied, result.Status);
        Assert.Equal(LogIndex.None, group[3].Replica.Status.Applied);
        Assert.False(group[3].Replica.CanDeactivate);
    }

    [Fact]
    public void Follower_AppliesEverythingInTime_ThoughNobodyAsks()
    {
        var group = Filled();
        group.Restart(3);
        group.Tick(20);
        var early = group[3].Replica.Status.Applied;
        Assert.InRange(early.Value, 1UL, (ulong)(Writes / 2));

        group.Tick(200);

        Assert.Equal(group[1].Replica.Status.Applied, group[3].Replica.Status.Applied);
        Assert.Equal(group[1].Replica.State.Revision, group[3].Replica.State.Revision);
    }

    [Fact]
    public void EventualRead_SeesAllThatWasKnownToBeCommitted()
    {
        var group = Filled();
        group.Restart(3);

        var read = group.Ask(3, new ReadRequest(Key($"key-{Writes - 2}"), ReadConsistency.Eventual, group.Later)).Read!;

        Assert.Equal(ReadStatus.Found, read.Status);
    }

    [Fact]
    public void Follower_HasTheWholeState_WhenItLeads()
    {
        var group = Filled();
        group.Restart(3);
        group[1].IsCut = true;
        group.Tick(60);
        var leader = Assert.Single([2, 3], id => group[id].Replica.Status.Role == RaftRole.Leader);
        if (leader != 3)
        {
            group[2].Replica.TransferLeadership(group.Time, new ReplicaId(3));
            group.Settle();
        }

        Assert.Equal(RaftRole.Leader, group[3].Replica.Status.Role);
        Assert.Equal(ReadStatus.Found, group.Read(3, $"key-{Writes - 1}").Status);
        Assert.Equal(new Revision(Writes), group[3].Replica.State.Revision);
    }

    // Raft thesis, section 4.1: who may vote is decided by the members in the log, so they are learned before anything else. The commit index of the last entry
    // is seldom stored.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Members_AreKnownAtOnce(bool isChangeFirst)
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        if (!isChangeFirst)
        {
            Fill(group);
        }

        var added = new ConfigChange(ConfigTransition.Auto, [new MemberChange(ConfigChangeType.AddLearner, new ReplicaId(4))]);
        Assert.Equal(ProposeStatus.Appended, group[1].Replica.ProposeConfigChange(group.Time, added).Status);
        group.Settle();
        if (isChangeFirst)
        {
            Fill(group);
        }

        group.Restart(3);
        group.Tick(20);

        Assert.True(group[3].Replica.Config.IsLearner(new ReplicaId(4)));
    }

    private static ReplicaGroup Filled()
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        Fill(group);
        return group;
    }

    private static void Fill(ReplicaGroup group)
    {
        var value = new string('v', 4000);
        for (var i = 0; i < Writes; i++)
        {
            Assert.Equal(WriteStatus.Applied, group.Write(1, Transaction.Of(Put($"key-{i}", value))).Status);
        }
    }
}
