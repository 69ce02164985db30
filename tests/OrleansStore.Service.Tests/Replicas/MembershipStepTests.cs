using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>Which change of members comes next.</summary>
[Trait("Category", "Unit")]
public sealed class MembershipStepTests
{
    // A datacenter that was lost twice: the second time before the incarnation between had caught up.
    [Fact]
    public void Learner_ThatWasLost_GoesWithTheVoterThatWasLostBeforeIt() => new VirtualTime().Run(async () =>
    {
        var cluster = (await LoneSilo.StartAsync(new VirtualTime())).Silo.ClusterView;
        var (here, current, third) = (LoneSilo.IdOf(LoneSilo.Here), LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(new DatacenterId(3)));
        var (lost, lostWhileJoining) = (ReplicaId.Create(LoneSilo.There.Value, 8), ReplicaId.Create(LoneSilo.There.Value, 9));
        var config = GroupConfig.Create([here, lost, third], learners: [lostWhileJoining, current]);

        var change = MembershipStep.Next(config, LoneSilo.Placement.DatacentersOf(LoneSilo.Bucket), cluster, _ => true);

        Assert.Equal(ConfigTransition.JointImplicit, change!.Transition);
        MemberChange[] expected = [new(ConfigChangeType.AddVoter, current), new(ConfigChangeType.Remove, lost), new(ConfigChangeType.Remove, lostWhileJoining)];
        Assert.Equal(expected, change.Changes.ToArray());
    });

    // Members 1, 2 and 3, of which the ring wants 1 and 2, and here 1 leads. Steps until nothing is left to do.
    [Theory]
    [InlineData(1, "+3")]
    [InlineData(3, "")]
    public void Leader_RemovesWhoIsNotWanted_ButNotItself(int leader, string left) => new VirtualTime().Run(async () =>
    {
        var around = (await LoneSilo.StartAsync(new VirtualTime())).Silo.ClusterView;
        var ids = Enumerable.Range(1, 3).Select(number => LoneSilo.IdOf(new DatacenterId((ushort)number))).ToArray();
        DatacenterId[] wanted = [LoneSilo.Here, LoneSilo.There];

        var change = MembershipStep.Next(GroupConfig.Create(ids), wanted, around, _ => true, ids[leader - 1]);

        Assert.Equal(left, change is null ? "" : $"+{Assert.Single(change.Changes).Id.Datacenter}");
        Assert.False(MembershipStep.IsSettled(GroupConfig.Create(ids), wanted, around));
    });

    // The majority never grows: who comes takes the place of who goes, in one step.
    [Fact]
    public void NewDatacenter_TakesThePlaceOfOneThatGoes_OnceItHasCaughtUp() => new VirtualTime().Run(async () =>
    {
        var around = (await LoneSilo.StartAsync(new VirtualTime())).Silo.ClusterView;
        var (here, there, third) = (LoneSilo.IdOf(LoneSilo.Here), LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(new DatacenterId(3)));
        DatacenterId[] wanted = [LoneSilo.Here, new DatacenterId(3)];
        var config = GroupConfig.Create([here, there]);

        var first = MembershipStep.Next(config, wanted, around, _ => true, here)!;
        Assert.Equal([new MemberChange(ConfigChangeType.AddLearner, third)], first.Changes.ToArray());
        Assert.True(MembershipStep.Moves(config, first));

        config = GroupConfig.Create([here, there], learners: [third]);
        Assert.Null(MembershipStep.Next(config, wanted, around, _ => false, here));
        var second = MembershipStep.Next(config, wanted, around, _ => true, here)!;
        Assert.Equal([new MemberChange(ConfigChangeType.AddVoter, third), new MemberChange(ConfigChangeType.Remove, there)], second.Changes.ToArray());
        Assert.Equal(ConfigTransition.JointImplicit, second.Transition);
        Assert.True(MembershipStep.IsSettled(GroupConfig.Create([here, third]), wanted, around));
    });

    // Members 1, 2 and 3; the ring wants 1, 3 and 4, and 4 has caught up. The incarnation of 3 is gone, and the next one has not caught up: whoever is lost
    // next must not stop the group.
    [Fact]
    public void NewDatacenter_TakesThePlaceOfOneThatWasLost_BeforeThatOfOneThatGoes() => new VirtualTime().Run(async () =>
    {
        var around = (await LoneSilo.StartAsync(new VirtualTime())).Silo.ClusterView;
        var (here, there, third) = (LoneSilo.IdOf(LoneSilo.Here), LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(new DatacenterId(3)));
        var lost = ReplicaId.Create(LoneSilo.There.Value, there.Incarnation + 1);
        DatacenterId[] wanted = [LoneSilo.Here, new DatacenterId(3), LoneSilo.There];

        var change = MembershipStep.Next(GroupConfig.Create([here, lost], learners: [there, third]), wanted, around, learner => learner == third, here)!;

        Assert.Equal([new MemberChange(ConfigChangeType.AddVoter, third), new MemberChange(ConfigChangeType.Remove, lost)], change.Changes.ToArray());
    });

    [Theory]
    [InlineData(DatacenterCondition.None, true)]
    [InlineData(DatacenterCondition.DiskNearlyExhausted, false)]
    public void Voter_IsRemoved_OnlyIfTheOthersCanStoreThat(DatacenterCondition staying, bool isRemoved) => new VirtualTime().Run(() =>
    {
        var lone = LoneSilo.Create(new VirtualTime());
        lone.Conditions[LoneSilo.There] = staying;
        var view = ClusterView.Refresh(null, lone.Silo.Topology, lone.Environment.Links, true, null, DatacenterCondition.None, isMemoryShort: false);
        var config = GroupConfig.Create([LoneSilo.IdOf(LoneSilo.Here), LoneSilo.IdOf(LoneSilo.There), LoneSilo.IdOf(new DatacenterId(3))]);

        Assert.Equal(isRemoved, MembershipStep.Next(config, [LoneSilo.Here, LoneSilo.There], view, _ => true) is not null);
        return Task.CompletedTask;
    });
}
