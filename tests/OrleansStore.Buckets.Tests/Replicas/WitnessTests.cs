using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>What a group with a witness asks of its other members.</summary>
[Trait("Category", "Unit")]
public sealed class WitnessTests
{
    [Fact]
    public void Leader_DoesNotSleepWithItsRecords_WhenItIsTheWitnessAndAHandOverFails()
    {
        var group = new ReplicaGroup(options => new() { Raft = options.Raft, HibernateAfter = TimeSpan.FromMilliseconds(500) }, FeatureLevels.Coordination);
        group.Elect(1);
        group.Write(1, Transaction.Of(Put("key", "1")));
        group.Delays = static message => message.Type == RaftMessageType.TimeoutNow;
        group[1].Replica.FollowWitness(group.Time, new ReplicaId(1), hasItsMembers: true);
        group.Tick(100);

        group.Delays = null;
        group.Tick(200);

        Assert.True(group[1].Replica.State.IsHollow);
    }

    [Fact]
    public void FormerWitness_SendsNoSnapshotToItself_WhenItLeadsOnAFullDisk()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        group.Elect(1);
        var leader = group[1].Replica;
        (leader.Conditions.IsSpaceShort, leader.Conditions.SendsUnsavedState) = (true, true);
        group.Delays = static message => message.Type is RaftMessageType.TimeoutNow or RaftMessageType.InstallSnapshot;
        leader.TryExpect(group.Time, new ReplicaId(1));
        group.Settle();
        Assert.Single(leader.State.Stateless.Unfilled);

        leader.Tick(group.Time);

        Assert.DoesNotContain(leader.Effects.Messages, static message => message.To == message.From);
    }

    [Fact]
    public void Witness_GetsAnotherRelease_WhenItReturns()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        group.Elect(1);
        var leader = group[1].Replica;
        leader.FollowWitness(group.Time, new ReplicaId(3), hasItsMembers: true);
        group.Tick(5);
        var applied = leader.Applied;

        leader.Unreachable = [new ReplicaId(3)];
        group.Tick(1);
        leader.Unreachable = [];
        group.Tick(5);

        Assert.Equal(applied, leader.State.Stateless.Held);
    }

    [Fact]
    public void Witness_DropsTheRecordsOfASnapshot_IfTheEndOfItsTransferIsNotReported()
    {
        var group = new ReplicaGroup(
            static options => new() { Raft = options.Raft, MinSnapshotLogBytes = 3_000, TrailingLogBytes = 0 }, FeatureLevels.Coordination);
        group.ReportsTransfers = false;
        group.Elect(1);
        var (leader, witness) = (group[1].Replica, group[3].Replica);
        leader.FollowWitness(group.Time, new ReplicaId(3), hasItsMembers: true);
        group.Tick(5);
        group[3].IsCut = true;
        for (var i = 0; i < 20; i++)
        {
            group.Write(1, Transaction.Of(ReplicaGroup.Put("key", new string('v', 3_000))));
        }

        group.Tick(5);
        leader.RequestSnapshot(leader.Applied);
        group.Tick(1);

        group[3].IsCut = false;
        group.Tick(20);

        Assert.Equal((1, leader.Applied, true), (group.SnapshotsSent, witness.Applied, witness.State.IsHollow));
    }

    [Fact]
    public void NewWitness_GetsItsOwnRelease_IfThatOfAFormerOneWasPending()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        group.Elect(1);
        var (leader, witness) = (group[1].Replica, new ReplicaId(3));
        group[2].IsCut = true;
        leader.FollowWitness(group.Time, witness, hasItsMembers: true);
        group.Tick(2);
        leader.FollowWitness(group.Time, ReplicaId.None, hasItsMembers: true);
        group[2].IsCut = false;
        group.Tick(20);
        leader.ReportFilled(witness, leader.Applied);
        group.Tick(2);

        group[2].IsCut = true;
        leader.FollowWitness(group.Time, witness, hasItsMembers: true);
        group.Settle();
        var appointed = leader.Applied;
        group.Tick(2);
        group[2].IsCut = false;
        group.Tick(20);

        Assert.Equal((witness, appointed), (leader.State.Stateless.Witness, leader.State.Stateless.Held));
    }

    // A few entries can be too many for its disk, and with a vote it would then stop the group.
    [Fact]
    public void Learner_IsNotCaughtUp_UntilItHasStoredTheLastChangeOfMembers()
    {
        var (group, learner) = (new ReplicaGroup(), new ReplicaId(2));
        group.Elect(1);
        var leader = group[1].Replica;
        group[2].IsCut = true;
        leader.ProposeConfigChange(group.Time, new ConfigChange(ConfigTransition.Auto, [new MemberChange(ConfigChangeType.AddLearner, learner)]));
        group.Tick(10);
        Assert.Equal(learner, Assert.Single(leader.Config.Learners));
        Assert.False(leader.IsCaughtUp(learner));

        group[2].IsCut = false;
        group.Tick(20);
        Assert.True(leader.IsCaughtUp(learner));
    }

    // As a voter it could be left alone with the witness, and neither would have the entries that it lacks.
    [Fact]
    public void Learner_IsNotCaughtUp_WhileItLacksWhatTheWitnessMayHaveDropped()
    {
        var (learner, witness) = (new ReplicaId(2), new ReplicaId(3));
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        group.Elect(1);
        var leader = group[1].Replica;
        leader.ProposeConfigChange(group.Time, new ConfigChange(ConfigTransition.Auto, [new MemberChange(ConfigChangeType.AddLearner, learner)]));
        group.Tick(10);
        Assert.Equal(learner, Assert.Single(leader.Config.Learners));
        Assert.True(leader.IsCaughtUp(learner));

        group[2].IsCut = true;
        group.Write(1, Transaction.Of(Put("key", "1")));
        Assert.True(leader.IsCaughtUp(learner), "One entry behind is near enough where everybody keeps it.");
        leader.FollowWitness(group.Time, witness, hasItsMembers: true);
        group.Tick(10);
        Assert.False(leader.IsCaughtUp(learner));

        group[2].IsCut = false;
        group.Tick(20);
        Assert.True(leader.IsCaughtUp(learner));
    }
}
