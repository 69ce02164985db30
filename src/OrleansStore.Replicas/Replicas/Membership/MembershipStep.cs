using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Replicas.Cluster;

namespace OrleansStore.Service.Replicas.Membership;

/// <summary>
/// Decides the next membership change of a bucket's group: add a learner, promote it through a joint configuration, or remove surplus members. Does no IO.
/// </summary>
/// <remarks>
/// <para>A wiped datacenter returns as a new incarnation, without the votes and entries of the old one. It becomes a voter only when it has caught up, and the
/// same step removes the old one. So the required majority never exceeds the voters that can respond.</para>
/// <para>After a ring change, the new replica replaces a departing one in the same way. A given leader is not removed: it hands over first, and its successor
/// removes it. A permanently lost replica is replaced first, so that the group can survive another loss.</para>
/// </remarks>
internal static class MembershipStep
{
    /// <summary>Returns the next change; null if the group is settled or the previous step is not finished.</summary>
    /// <param name="config">The configuration in force.</param>
    /// <param name="wanted">The datacenters that should have a voter.</param>
    /// <param name="cluster">The incarnations.</param>
    /// <param name="isCaughtUp">Whether a learner holds nearly everything that is committed.</param>
    /// <param name="leader">The replica that proposes the change. It may be <see cref="ReplicaId.None"/> only if no member has to leave.</param>
    /// <param name="learners">The datacenters that should have a replica without a vote.</param>
    public static ConfigChange? Next(
        GroupConfig config,
        ReadOnlySpan<DatacenterId> wanted,
        ClusterView cluster,
        Func<ReplicaId, bool> isCaughtUp,
        ReplicaId leader = default,
        ReadOnlySpan<DatacenterId> learners = default)
    {
        if (config.IsJoint)
        {
            // The leader leaves these joint configurations automatically.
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

            if (isCaughtUp(current) && FindReplaced(config, goers, current, wanted.ToArray(), cluster) is { } replaced
                && GivesOneVote(config, current, replaced, cluster))
            {
                return new ConfigChange(
                    ConfigTransition.JointImplicit, [new MemberChange(ConfigChangeType.AddVoter, current), .. replaced.Select(Dismiss)]);
            }
        }

        // Remove members only after all wanted replicas vote, because the group needs them until then. A copy also stays until its replacement has caught up.
        var awaitsCopy = staying.Exists(learner => !config.IsVoter(learner) && !(config.IsMember(learner) && isCaughtUp(learner)));
        goers.RemoveAll(member => awaitsCopy && config.IsLearner(member) && !IsLost(member, cluster) && cluster.IsReachable(new SiloId(member.Datacenter)));
        if (isComplete && goers.Count > 0 && KeepsMajority(config, goers, cluster))
        {
            return new ConfigChange(ConfigTransition.JointImplicit, [.. goers.Select(Dismiss)]);
        }

        var missing = staying.Find(learner => !config.IsMember(learner) && cluster.IsReachable(new DatacenterId(learner.Datacenter)));
        return isComplete && missing != ReplicaId.None
            ? new ConfigChange(ConfigTransition.Auto, [new MemberChange(ConfigChangeType.AddLearner, missing)])
            : null;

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

    /// <summary>Whether the group has exactly the wanted members.</summary>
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

    /// <summary>Whether all members of a group are in the wanted datacenters, except for one learner in each learner datacenter.</summary>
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

    /// <summary>The members to remove, except the leader. Lost members come first, then unreachable unwanted ones, then reachable unwanted ones.</summary>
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

    /// <summary>
    /// The members to remove when a datacenter's replica becomes a voter: all its earlier replicas, and at least one voter. An existing majority then survives
    /// even if the new voter is lost immediately.
    /// </summary>
    /// <returns>Null if no voter can be removed and some voter is lost or unreachable. The group must not grow then.</returns>
    private static List<ReplicaId>? FindReplaced(GroupConfig config, List<ReplicaId> goers, ReplicaId newcomer, SiloId[] wanted, ClusterView cluster)
    {
        // Among them may be one that was lost before it had caught up.
        var replaced = goers.FindAll(member => cluster.HomeOf(member) == cluster.HomeOf(newcomer));
        if (!replaced.Exists(config.IsVoter))
        {
            if (goers.Find(IsSpare) is var voter && voter != ReplicaId.None)
            {
                replaced.Add(voter);
            }
            else if (!config.Voters.All(each => !IsLost(each, cluster) && cluster.IsReachable(new DatacenterId(each.Datacenter))))
            {
                return null;
            }
        }

        return replaced;

        // The only voter of a datacenter that stays is replaced by its own sibling.
        bool IsSpare(ReplicaId member) => config.IsVoter(member) && cluster.HomeOf(member) is var home && (IsLost(member, cluster)
            || config.Voters.Count(voter => cluster.HomeOf(voter) == home) > 1 || !wanted.Any(silo => cluster.HomeOf(silo) == home));
    }

    /// <summary>Whether no datacenter has two voters after a promotion.</summary>
    /// <remarks>A sole voter can hand over only to a second one. A majority of those two is the quorum that a joint configuration would have.</remarks>
    private static bool GivesOneVote(GroupConfig config, ReplicaId newcomer, List<ReplicaId> replaced, ClusterView cluster)
    {
        var homes = config.Voters.Except(replaced).Append(newcomer).Select(cluster.HomeOf).ToList();
        var isHandOver = homes.Count == 2 && config.Voters.All(voter => cluster.HomeOf(voter) == homes[0]);
        return isHandOver || homes.Distinct().Count() == homes.Count;
    }

    /// <summary>Whether a majority of the voters that stay can be reached. The group would otherwise stop, and for good if a silent one is lost.</summary>
    private static bool KeepsMajority(GroupConfig config, List<ReplicaId> goers, ClusterView cluster)
    {
        var staying = config.Voters.Except(goers).ToList();
        var unreachable = cluster.FindUnreachable(config);

        // A voter with an exhausted disk could not even store the configuration that tells it that it is needed.
        var losesWorkingVoter = goers.Except(unreachable).Any(goer => config.IsVoter(goer) && !cluster.HasExhaustedDisk(goer));
        return staying.Except(unreachable).Count(voter => !losesWorkingVoter || !cluster.HasExhaustedDisk(voter)) > staying.Count / 2;
    }

    private static bool IsLost(ReplicaId member, ClusterView cluster) =>
        cluster.Current(new DatacenterId(member.Datacenter)) is var current && current != ReplicaId.None && current != member;
}
