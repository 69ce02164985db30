using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Membership;
using OrleansStore.Placement;
using OrleansStore.Service.Peers;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Keeps the settings of one replica in line with the cluster view and with the policy of its keyspace. Used only in the bucket's turns.</summary>
internal sealed class ReplicaSettings(BucketId bucket, SiloTopology topology, ClusterMonitor cluster)
{
    // The inputs from which the settings were last derived. Invariant: equal references mean that nothing has changed.
    private GroupConfig? _config;
    private StatelessMembers? _logOnlyMembers;
    private PlacementMap? _placement;

    /// <summary>The view that was last applied to the replica; null before its first activation.</summary>
    public ClusterView? View { get; private set; }

    /// <summary>Forgets what was applied, because a new replica was loaded.</summary>
    public void Reset() => (View, _placement) = (null, null);

    /// <summary>Whether the settings follow from the latest view and from the present members of the group.</summary>
    public bool IsCurrent(BucketReplica replica) =>
        ReferenceEquals(cluster.View, View) && ReferenceEquals(replica.Config, _config) && ReferenceEquals(replica.State.Stateless, _logOnlyMembers);

    /// <summary>Updates what the replica knows of the other datacenters and of this process.</summary>
    /// <returns>False if neither the view nor the members of the group have changed.</returns>
    public bool TryApplyView(BucketReplica replica)
    {
        replica.AdaptTimers(cluster.RoundTrip);
        replica.Conditions.Distance = cluster.Distances.Longest;
        ApplyRecency(replica);
        ApplyPolicy(replica);
        if (IsCurrent(replica))
        {
            return false;
        }

        var (view, config, logOnly) = (cluster.View, replica.Config, replica.State.Stateless);
        (View, _config, _logOnlyMembers) = (view, config, logOnly);
        replica.RefusesWritesWith = view.RefusesWritesWith
            ?? (view.NeedsExhaustedDisk(config) ? WriteStatus.DiskFull : view.HasMajorityMemory(config) ? null : WriteStatus.MemoryFull);

        // A delete loads its record from the tables into the history, so it must wait for flushes as a put does.
        replica.RefusesDeletes = view.Space == DiskSpaceState.Critical || (view.RefusesWritesWith == WriteStatus.Throttled && replica.State.HasTables);
        replica.IsSpaceShort = view.Space != DiskSpaceState.Ample;
        replica.Conditions.HasFullMember = view.HasHolderWith(DatacenterCondition.DiskFull, config, logOnly);
        replica.IsMemoryShort = view.IsMemoryShort;
        replica.TrustsClock = view.MayLead;
        replica.AffordableHistoryBytes = view.FindAffordableHistory(config, logOnly);
        replica.Conditions.ReadsLocally = FindPolicy(topology.Placement) is { Rules.ReadsLocally: true };
        replica.Conditions.Leaving = [.. config.Members.Where(member => !topology.Placement.IsHeldBy(bucket, new SiloId(member.Datacenter)))];
        replica.Conditions.IsMoving = replica.Conditions.Leaving.Any(config.IsVoter);
        replica.MayLead = view.MayLead;
        replica.FeatureFloor = view.FeatureFloor;
        replica.PreferredLeader = FindPreferredLeader(view, config, logOnly);
        replica.CampaignsFirst = view.FirstToLead(topology.LeadersOf(bucket)) == topology.Local && replica.Repair.WantedIndex is null;
        replica.Spared = view.FindSpared(config, logOnly);
        replica.Conditions.SparedWithRoom = [.. replica.Spared.Where(member => !view.ConditionOf(new SiloId(member.Datacenter)).IsShort())];
        replica.Unreachable = view.FindUnreachable(config);
        return true;
    }

    /// <inheritdoc cref="ClusterMonitor.IsAwaited"/>
    public bool IsAwaited(BucketReplica replica) => cluster.IsAwaited(bucket, replica.Config);

    /// <summary>Decides whether the bucket is among the recently used ones, which stay awake.</summary>
    public void ApplyRecency(BucketReplica replica) =>
        replica.Conditions.StaysAwake = cluster.KeepsBucketsAwake && cluster.Recent.Admit(bucket, replica.LastUsed);

    /// <summary>Called before each request too, because a caller may write immediately after changing the policy.</summary>
    public void ApplyPolicy(BucketReplica replica)
    {
        var placement = topology.Placement;
        if (!ReferenceEquals(placement, _placement) && FindPolicy(_placement = placement) is var (rules, changed))
        {
            var share = replica.Conditions.Share = placement.In(bucket.Keyspace) is { } map ? BucketShare.Of(map) : default;
            replica.Core.ScaleWindows(share.WindowFactor);
            replica.Policy = new BucketPolicy(changed, rules.DefaultTimeToLive, rules.HistoryAge, rules.HistoryBytes)
            {
                Versions = rules.Versions,
                SlotBits = (byte)share.SlotBits,
            };
            replica.AwaitsAllVoters = rules.AwaitsAllVoters;
        }
    }

    private (KeyspaceRules Rules, Epoch Changed)? FindPolicy(PlacementMap placement) =>
        bucket.Keyspace == KeyspaceId.Default && placement.Grows ? (placement.Topology.RulesOf(null), placement.Topology.LastChangeOf(null))
        : bucket.Keyspace == KeyspaceId.Default ? placement.Topology.KeyspaceSet.Default
        : placement.KeyspaceOf(bucket) is { } keyspace ? (keyspace.Rules, keyspace.Changed)
        : null;

    /// <summary>
    /// Returns the replica next to most callers, or else the one in the primary datacenter. If the bucket is about to leave this datacenter, returns the first
    /// eligible replica that stays, so that the local one can give up leadership.
    /// </summary>
    private ReplicaId FindPreferredLeader(ClusterView view, GroupConfig config, StatelessMembers logOnly)
    {
        var ring = topology.LeadersOf(bucket);
        if (view.Claimants.TryGetValue(bucket.Keyspace, out var claimant) && topology.Placement.SiloOf(bucket, claimant) is var near && ring.Contains(near))
        {
            if (IsEligible(near) && view.IsFitToLead(near))
            {
                return view.Current(near);
            }

            // The bucket may be moving to a sibling. Its leader then stays in the datacenter.
            if (claimant == topology.Home && near != topology.Local)
            {
                return ReplicaId.None;
            }
        }

        // During a move to a sibling, the leader stays until it has sent the copy, which then does not cross between datacenters.
        if (!ring.Contains(topology.Placement.SiloOf(bucket, topology.Home)))
        {
            foreach (var datacenter in ring.ToArray().OrderBy(each => (view.ConditionOf(each).LeaderRank(), view.IsOnProbation(each))))
            {
                if (IsEligible(datacenter))
                {
                    return view.Current(datacenter);
                }
            }
        }

        return view.IsOnProbation(ring[0]) ? ReplicaId.None : view.Current(ring[0]);

        bool IsEligible(DatacenterId datacenter) =>
            view.IsReachable(datacenter) && config.IsVoter(view.Current(datacenter)) && !logOnly.Contains(view.Current(datacenter));
    }
}
