using OrleansStore.Consensus.Membership;

namespace OrleansStore.Service.Replicas;

/// <summary>Decides the next step that brings a bucket's group to the members it should have: add a learner, swap it in through a joint configuration, remove who is left over. Pure.</summary>
/// <remarks>
/// <para>A wiped datacenter comes back under a new incarnation, which has neither the votes nor the entries of the old one. It becomes a voter only when it has caught
/// up, and in the same step the old one goes, so that the majority never grows beyond those that can answer.</para>
/// <para>The same holds where the ring has changed: the new datacenter's replica takes the place of one that is to go. The leader is never the one that goes: it hands over first, and its successor removes it.
    /// Where a replica was lost for good, that one goes first, wherever the ring wants a new one: the group must be able to lose another.</para>
/// </remarks>
internal static class MembershipStep
{
    /// <summary>Returns the next change; null where the group is as it should be, or the step before is not finished.</summary>
    /// <param name="config">The configuration in force.</param>
    /// <param name="wanted">The datacenters that should have a voter.</param>
    /// <param name="cluster">The incarnations.</param>
    /// <param name="isCaughtUp">Whether a learner holds nearly everything that is committed.</param>
    /// <param name="leader">Who takes the step; <see cref="ReplicaId.None"/> only where nobody has to leave the group.</param>
    /// <param name="learners">The datacenters that should have a replica without a vote.</param>
    public static ConfigChange? Next(GroupConfig config, ReadOnlySpan<DatacenterId> wanted, ClusterView cluster, Func<ReplicaId, bool> isCaughtUp, ReplicaId leader = default, ReadOnlySpan<DatacenterId> learners = default)
    {
        if (config.IsJoint)
        {
            // Joint configurations of ours are left by the leader itself.
            return null;
        }

        var goers = FindGoers(config, wanted, cluster, leader);
        var staying = learners.ToArray().Select(cluster.Current).Where(static learner => learner != ReplicaId.None).ToList();
        goers.RemoveAll(member => staying.Contains(member) && config.IsLearner(member));
        var isComplete = true;
        foreach (var datacenter in wanted)
        {
            var current = cluster.Current(datacenter);
            if (config.IsVoter(current))
            {
                continue;
            }

            isComplete = false;
            if (current == ReplicaId.None)
            {
                continue;
            }

            if (!config.IsLearner(current))
            {
                return new ConfigChange(ConfigTransition.Auto, [new MemberChange(ConfigChangeType.AddLearner, current)]);
            }

            if (isCaughtUp(current) && FindReplaced(config, goers, datacenter, cluster) is { } replaced)
            {
                return new ConfigChange(
                    ConfigTransition.JointImplicit, [new MemberChange(ConfigChangeType.AddVoter, current), .. replaced.Select(Dismiss)]);
            }
        }

        // Not before all that are wanted vote: until then the others are needed.
        if (isComplete && goers.Count > 0)
        {
            return new ConfigChange(ConfigTransition.JointImplicit, [.. goers.Select(Dismiss)]);
        }

        var missing = staying.Find(learner => !config.IsMember(learner) && cluster.IsReachable(new DatacenterId(learner.Datacenter)));
        return isComplete && missing != ReplicaId.None ? new ConfigChange(ConfigTransition.Auto, [new MemberChange(ConfigChangeType.AddLearner, missing)]) : null;

        MemberChange Dismiss(ReplicaId member) => new(staying.Contains(member) ? ConfigChangeType.AddLearner : ConfigChangeType.Remove, member);
    }

    /// <summary>Classifies the next step of a group, assuming that its learners catch up. The parameters are those of <see cref="Next"/>.</summary>
    public static MoveNeed Assess(GroupConfig config, ReadOnlySpan<DatacenterId> wanted, ClusterView cluster, ReadOnlySpan<DatacenterId> learners)
    {
        if (IsSettled(config, wanted, cluster, learners))
        {
            return MoveNeed.Nothing;
        }

        // A group with a lost member has less redundancy than it should have, so it never waits behind other buckets.
        if (config.IsJoint || config.Members.Any(member => IsLost(member, cluster)))
        {
            return MoveNeed.Step;
        }

        if (Next(config, wanted, cluster, static _ => true, learners: learners) is not { } change)
        {
            return wanted.ToArray().Any(datacenter => cluster.Current(datacenter) == ReplicaId.None) ? MoveNeed.Newcomer : MoveNeed.Step;
        }

        return !Moves(config, change) ? MoveNeed.Step
            : cluster.IsReachable(new DatacenterId(change.Changes[0].Id.Datacenter)) ? MoveNeed.Copy
            : MoveNeed.Newcomer;
    }

    /// <summary>Whether a change has a bucket copied to a datacenter that had no replica of it.</summary>
    public static bool Moves(GroupConfig config, ConfigChange change)
    {
        foreach (var step in change.Changes)
        {
            if (step.Type == ConfigChangeType.AddLearner && !config.Members.Any(member => member.Datacenter == step.Id.Datacenter))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the group is as it should be.</summary>
    /// <param name="config">The configuration in force.</param>
    /// <param name="wanted">The datacenters that should have a voter.</param>
    /// <param name="cluster">The incarnations.</param>
    /// <param name="learners">The datacenters that should have a replica without a vote.</param>
    public static bool IsSettled(GroupConfig config, ReadOnlySpan<DatacenterId> wanted, ClusterView cluster, ReadOnlySpan<DatacenterId> learners = default)
    {
        foreach (var datacenter in wanted)
        {
            if (!config.IsVoter(cluster.Current(datacenter)))
            {
                return false;
            }
        }

        foreach (var datacenter in learners)
        {
            if (!config.IsLearner(cluster.Current(datacenter)))
            {
                return false;
            }
        }

        return !config.IsJoint && HasNoOther(config, wanted, learners);
    }

    /// <summary>Whether a group has no member outside some datacenters, but for one learner in each of some others.</summary>
    public static bool HasNoOther(GroupConfig config, ReadOnlySpan<DatacenterId> wanted, ReadOnlySpan<DatacenterId> learners)
    {
        var found = 0;
        foreach (var member in config.Members)
        {
            var datacenter = new DatacenterId(member.Datacenter);
            if (learners.Contains(datacenter) && config.IsLearner(member))
            {
                found++;
            }
            else if (!wanted.Contains(datacenter))
            {
                return false;
            }
        }

        return found == learners.Length;
    }

    /// <summary>The members that have to go, without the leader: those that were lost, then those outside the wanted datacenters, the ones that cannot be reached first.</summary>
    private static List<ReplicaId> FindGoers(GroupConfig config, ReadOnlySpan<DatacenterId> wanted, ClusterView cluster, ReplicaId leader)
    {
        List<(int Rank, ReplicaId Member)> found = [];
        foreach (var member in config.Members)
        {
            var datacenter = new DatacenterId(member.Datacenter);
            var isLost = IsLost(member, cluster);
            if (member != leader && (isLost || !wanted.Contains(datacenter)))
            {
                found.Add((isLost ? 0 : cluster.IsReachable(datacenter) ? 2 : 1, member));
            }
        }

        return [.. found.OrderBy(static each => each.Rank).Select(static each => each.Member)];
    }

    /// <summary>Who goes as the replica of a datacenter becomes a voter: all that the datacenter had before, and one voter in any case. So there are never more voters than can answer: a majority that was there is
    /// there also if the new one is lost at once.</summary>
    /// <returns>Null where nobody can go, and the group is not whole: then it does not grow.</returns>
    private static List<ReplicaId>? FindReplaced(GroupConfig config, List<ReplicaId> goers, DatacenterId datacenter, ClusterView cluster)
    {
        // Among them may be one that was lost before it had caught up.
        var replaced = goers.FindAll(member => member.Datacenter == datacenter.Value);
        if (!replaced.Exists(config.IsVoter))
        {
            if (goers.Find(config.IsVoter) is var voter && voter != ReplicaId.None)
            {
                replaced.Add(voter);
            }
            else if (!config.Voters.All(each => !IsLost(each, cluster) && cluster.IsReachable(new DatacenterId(each.Datacenter))))
            {
                return null;
            }
        }

        return replaced;
    }

    private static bool IsLost(ReplicaId member, ClusterView cluster) =>
        cluster.Current(new DatacenterId(member.Datacenter)) is var current && current != ReplicaId.None && current != member;
}
