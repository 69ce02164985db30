using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Determines whether a majority of a bucket's voters is reachable. Does no IO.</summary>
internal static class GroupReach
{
    /// <summary>Checks a group whose members are known locally.</summary>
    /// <param name="config">The members, as the replica here has applied them.</param>
    /// <param name="cluster">The reachability and incarnation of each datacenter.</param>
    /// <param name="members">Reports which datacenters are joining.</param>
    /// <returns>Whether a majority is reachable, and whether the majority is permanently lost.</returns>
    public static (bool HasMajority, bool IsLost) Of(GroupConfig config, ClusterView cluster, IMemberDirectory members)
    {
        var (reachable, isLost) = Look(config.Voters.AsSpan(), cluster, members);
        if (config.IsJoint)
        {
            // Both halves must agree (Raft section 6).
            var (isOutgoingReachable, isOutgoingLost) = Look(config.VotersOutgoing.AsSpan(), cluster, members);
            return (reachable && isOutgoingReachable, isLost || isOutgoingLost);
        }

        return (reachable, isLost);
    }

    /// <summary>Checks a group of which only the voting silos are known.</summary>
    public static bool HasMajority(ReadOnlySpan<DatacenterId> voters, ClusterView cluster, IMemberDirectory members)
    {
        var reachable = 0;
        foreach (var datacenter in voters)
        {
            reachable += cluster.IsReachable(datacenter) && !members.IsJoining(datacenter) ? 1 : 0;
        }

        return reachable > voters.Length / 2;
    }

    private static (bool HasMajority, bool IsLost) Look(ReadOnlySpan<ReplicaId> voters, ClusterView cluster, IMemberDirectory members)
    {
        var (reachable, gone) = (0, 0);
        foreach (var voter in voters)
        {
            var datacenter = new DatacenterId(voter.Datacenter);

            // A replaced replica never returns. Once its successor has joined, the successor votes in its place, even if the local replica has not learned that
            // yet.
            var isGone = cluster.Current(datacenter) != voter && members.IsJoining(datacenter);
            gone += isGone ? 1 : 0;
            reachable += !isGone && cluster.IsReachable(datacenter) ? 1 : 0;
        }

        return (reachable > voters.Length / 2, voters.Length - gone <= voters.Length / 2);
    }
}
