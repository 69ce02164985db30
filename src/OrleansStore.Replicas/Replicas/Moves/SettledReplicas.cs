using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Determines which local replicas are settled: they vote in a group that has its intended members. It wakes no bucket.</summary>
/// <remarks>The <c>commits</c> parameters are the result of <see cref="SiloStorage.ListCommits"/>. Safe for concurrent use.</remarks>
internal sealed class SettledReplicas(HostTable hosts, Rebalancer rebalancer, MoveWaker waker, SiloTopology topology, SiloStorage storage)
{
    /// <summary>The moving buckets whose groups may still depend on this datacenter.</summary>
    public IEnumerable<BucketId> StillVoting => rebalancer.StillVoting ?? Enumerable.Empty<BucketId>();

    /// <inheritdoc cref="BucketSilo.CountSettled"/>
    public JoinProgress Count()
    {
        var commits = storage.ListCommits();
        var (settled, total) = (0, 0);
        foreach (var bucket in topology.ListOwnBuckets().Union(StillVoting).Where(bucket => !IsInLocalParent(bucket)))
        {
            total++;
            settled += IsSettledOrUnneeded(bucket, commits) ? 1 : 0;
        }

        // After a topology change, the groups that still depend on this datacenter are known only after the first move check.
        return new JoinProgress(settled, topology.Placement.HasChanged && rebalancer.Progress is null ? Math.Max(total, settled + 1) : total);
    }

    /// <summary>Whether this datacenter votes in a bucket's group, or is not needed by it.</summary>
    public bool IsSettledOrUnneeded(BucketId bucket, Dictionary<BucketId, LogIndex> commits) =>
        topology.Placement.SilosOf(bucket).Contains(topology.Local)
            ? IsSettled(bucket, commits)
            : rebalancer.StillVoting is { } voting && (!voting.Contains(bucket) || FindFinalConfig(bucket, commits) is not null);

    /// <summary>The voters of a bucket's group, packed as in <see cref="ReplicaPosition.Voters"/>.</summary>
    public ulong VotersOf(BucketId bucket, Dictionary<BucketId, LogIndex> commits) =>
        FindVotingConfig(bucket, commits) is { } config && hosts.StatusOf(bucket) is not { HasNewerConfig: true } ? KnownVoters.Pack(config.Voters) : 0;

    /// <summary>Whether a bucket is a child that the local replica of its parent has yet to create. A join must not wait for a split.</summary>
    private bool IsInLocalParent(BucketId bucket) => topology.Placement is var map && map.IsNewChild(bucket) && !topology.Children.Exists(bucket)
        && hosts.StatusOf(map.ParentOf(bucket))?.Splits < map.RangeOf(bucket).Splits;

    private bool IsSettled(BucketId bucket, Dictionary<BucketId, LogIndex> commits) =>
        FindVotingConfig(bucket, commits) is { } config
        && (!topology.Placement.HasChanged
            || (hosts.StatusOf(bucket) is not { HasNewerConfig: true } && KnownVoters.Pack(config.Voters) != 0 && MatchesTopology(bucket, config)));

    /// <summary>As <see cref="FindFinalConfig"/>. After a change of the topology it also answers for an unused bucket, so that this can stay asleep.</summary>
    private GroupConfig? FindVotingConfig(BucketId bucket, Dictionary<BucketId, LogIndex> commits) =>
        FindFinalConfig(bucket, commits) ?? (topology.Placement.HasChanged ? waker.FindUnusedConfig(bucket, hasLog: commits.ContainsKey(bucket)) : null);

    /// <summary>The configuration of a bucket's group, if the local replica votes in it and it is durably committed; otherwise null.</summary>
    private GroupConfig? FindFinalConfig(BucketId bucket, Dictionary<BucketId, LogIndex> commits)
    {
        // A joint configuration also needs a majority of the old members, which include the lost replica (Raft thesis, section 4.3).
        if (hosts.StatusOf(bucket) is not { Config: { IsJoint: false } config } status || !config.IsVoter(topology.LocalReplica))
        {
            return null;
        }

        // A commit index that is only in memory is lost in a crash, and the configuration would be joint again.
        return commits.GetValueOrDefault(bucket) >= status.ConfigIndex ? config : null;
    }

    private bool MatchesTopology(BucketId bucket, GroupConfig config)
    {
        var placement = topology.Placement;
        var ring = placement.SilosOf(bucket);
        foreach (var datacenter in ring)
        {
            if (!config.Voters.Any(voter => voter.Datacenter == datacenter.Value))
            {
                return false;
            }
        }

        var witness = placement.WitnessOf(bucket);
        return MembershipStep.HasNoOther(config, ring, placement.LearnersOf(bucket))
            && hosts.StatusOf(bucket)?.Stateless.IsSettled(config, config.Voters.FirstOrDefault(voter => voter.Datacenter == witness.Value)) != false;
    }
}
