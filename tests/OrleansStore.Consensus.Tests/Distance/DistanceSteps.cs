using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Consensus.Tests.Distance;

/// <summary>The steps that the tests of offers, read leases and follower reads share.</summary>
internal static class DistanceSteps
{
    public static readonly TimeSpan Lease = new RaftOptions { Id = new ReplicaId(1) }.LeaseDuration;
    public static readonly TimeSpan TrustedLease = new RaftOptions { Id = new ReplicaId(1) }.TrustedLeaseDuration;

    /// <summary>Creates a group with the storage and the commit notices of production, which replica 1 leads.</summary>
    public static TestGroup Start(int voters = 3)
    {
        var group = new TestGroup(voters, options => new RaftOptions { Id = options.Id, Priority = options.Priority });
        group.Elect(1);
        group.Tick(1);
        return group;
    }

    public static void Delay(this TestGroup group, RaftMessageType type) => group.Delays = message => message.Type == type;

    /// <summary>Proposes an entry and offers it to all followers, whose ids have the same datacenter in a test group.</summary>
    public static LogIndex ProposeOffered(this TestGroup group, int leader = 1)
    {
        var core = group[leader].Core;
        Assert.True(core.Propose(group.Now, "offered"u8.ToArray()).IsAppended);
        core.Offers.OfferWhenDurable(DatacenterId.None, core.LastEntry.Index);
        group.Settle();
        return core.LastEntry.Index;
    }

    /// <summary>Proposes to turn a voter into a learner.</summary>
    public static ProposeStatus Demote(this TestGroup group, ulong id, ConfigTransition transition = ConfigTransition.Auto)
    {
        var result = group[1].Core.ProposeConfigChange(group.Now, new(transition, [new MemberChange(ConfigChangeType.AddLearner, new ReplicaId(id))]));
        group.Settle();
        return result.Status;
    }

    /// <summary>Has a follower ask for a read lease now, and renew it with later ticks.</summary>
    public static void RequestLease(this TestGroup group, int id)
    {
        group[id].Core.ReadLease.IsWanted = true;
        group[id].Core.ReadLease.RenewIfDue();
        group.Settle();
    }

    public static bool HasLease(this TestGroup group, int id) => group[id].Core.FindReadBounds(group.Now) is not null;
}
