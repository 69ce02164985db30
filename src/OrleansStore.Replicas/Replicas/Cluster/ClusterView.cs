using System.Collections.Immutable;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Peers;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>
/// The state of the datacenters as this process sees it: which ones it reaches, their incarnations, what they lack, and whether this one may lead and take
/// writes.
/// </summary>
/// <remarks>Immutable. <see cref="ClusterMonitor"/> replaces it when something has changed, so a bucket detects "no change" by comparing references.</remarks>
internal sealed class ClusterView
{
    // The first is the default size, so a shortage first affects only keyspaces with a longer history.
    private const long HistoryBytesIfShort = 4 * 1024 * 1024;
    private const long HistoryBytesIfFull = 256 * 1024;

    private readonly DatacenterView[] _datacenters;

    private ClusterView(
        Epoch epoch, DatacenterView[] datacenters, bool isMemoryShort, bool mayLead, WriteStatus? refusesWritesWith, DiskSpaceState space, ushort featureFloor)
    {
        Epoch = epoch;
        FeatureFloor = featureFloor;
        Space = space;
        _datacenters = datacenters;
        IsMemoryShort = isMemoryShort;
        MayLead = mayLead;
        RefusesWritesWith = refusesWritesWith;
    }

    /// <summary>The topology epoch of this view.</summary>
    public Epoch Epoch { get; }

    /// <summary>Whether buckets that sleep are to leave memory at once.</summary>
    public bool IsMemoryShort { get; }

    /// <summary>As <see cref="Engine.IMemberDirectory.FeatureFloor"/>.</summary>
    public ushort FeatureFloor { get; }

    /// <summary>Whether the replicas here may lead.</summary>
    public bool MayLead { get; }

    /// <summary>The state of the local disk space.</summary>
    public DiskSpaceState Space { get; }

    /// <summary>The status with which writes are refused; null if they are accepted.</summary>
    public WriteStatus? RefusesWritesWith { get; }

    /// <inheritdoc cref="SiloTopology.Claimants"/>
    public ImmutableDictionary<KeyspaceId, DatacenterId> Claimants { get; private init; } = [];

    /// <summary>Reads the present state.</summary>
    /// <param name="last">The last view; null for none.</param>
    /// <param name="topology">The datacenters and their incarnations.</param>
    /// <param name="links">The links to the other datacenters.</param>
    /// <param name="mayLead">Whether the replicas here may lead.</param>
    /// <param name="refusesWritesWith">The status with which writes are refused.</param>
    /// <param name="condition">The resources that this process lacks.</param>
    /// <param name="isMemoryShort">Whether sleeping buckets should be unloaded immediately.</param>
    /// <param name="space">The state of the local disk space.</param>
    /// <param name="observe">Is given each peer and whether it is healthy, and returns whether it is on probation.</param>
    /// <returns><paramref name="last"/> itself if nothing is different.</returns>
    public static ClusterView Refresh(
        ClusterView? last, SiloTopology topology, IPeerLinks links, bool mayLead, WriteStatus? refusesWritesWith, DatacenterCondition condition,
        bool isMemoryShort, DiskSpaceState space = DiskSpaceState.Ample, Func<SiloId, bool, bool>? observe = null)
    {
        var current = topology.Placement.Topology;
        var (epoch, members) = (current.Epoch, current.Silos);
        var seen = new DatacenterView[members.Length];
        for (var i = 0; i < seen.Length; i++)
        {
            var id = members[i].Id;
            var isLocal = id == topology.Local;
            var isReachable = isLocal || links.StateOf(id) == LinkState.Up;
            var reported = isLocal ? condition : links.ConditionOf(id);
            var isOnProbation = !isLocal && observe?.Invoke(id, isReachable && !reported.Lags()) == true;
            seen[i] = new DatacenterView(id, members[i].Datacenter, isReachable, topology.Members.Current(id), reported, isOnProbation);
        }

        var (floor, claimants) = (topology.Members.FeatureFloor, topology.Claimants);
        var isSame = last is not null && last.Epoch == epoch && last.FeatureFloor == floor && last.IsMemoryShort == isMemoryShort && last.MayLead == mayLead
            && last.RefusesWritesWith == refusesWritesWith && last.Space == space && last._datacenters.AsSpan().SequenceEqual(seen)
            && ReferenceEquals(last.Claimants, claimants);
        return isSame ? last! : new ClusterView(epoch, seen, isMemoryShort, mayLead, refusesWritesWith, space, floor) { Claimants = claimants };
    }

    /// <summary>Whether a datacenter can be reached without the help of another; true for the local one.</summary>
    public bool IsReachable(DatacenterId datacenter) => Find(datacenter).IsReachable;

    /// <summary>The incarnation of a datacenter; <see cref="ReplicaId.None"/> if it is unknown.</summary>
    public ReplicaId Current(DatacenterId datacenter) => Find(datacenter).Current;

    /// <summary>The datacenter of a replica. An unknown silo counts as a datacenter of its own.</summary>
    public DatacenterId HomeOf(ReplicaId replica) => HomeOf(new SiloId(replica.Datacenter));

    public DatacenterId HomeOf(SiloId silo) => Find(silo).Home is { Value: > 0 } home ? home : silo;

    /// <summary>The condition that a datacenter, including the local one, last reported.</summary>
    public DatacenterCondition ConditionOf(DatacenterId datacenter) => Find(datacenter).Condition;

    /// <summary>Whether a peer has failed repeatedly, and has not stayed healthy for long enough since.</summary>
    public bool IsOnProbation(SiloId silo) => Find(silo).IsOnProbation;

    /// <summary>Whether a silo has no fault that speaks against its leadership.</summary>
    public bool IsFitToLead(SiloId silo) => Find(silo) is { IsOnProbation: false } view && view.Condition.LeaderRank() == 0;

    public int CountUnreachable() => _datacenters.Length - CountPeersWithout(DatacenterCondition.None, SiloId.None);

    /// <summary>Counts the reachable silos, other than the local one, that report none of some flags.</summary>
    public int CountPeersWithout(DatacenterCondition flags, SiloId local)
    {
        var count = 0;
        foreach (var view in _datacenters)
        {
            count += view.Id != local && view.IsReachable && (view.Condition & flags) == 0 ? 1 : 0;
        }

        return count;
    }

    public bool HasExhaustedDisk(ReplicaId member) => ConditionOf(new SiloId(member.Datacenter)).HasFlag(DatacenterCondition.DiskNearlyExhausted);

    /// <summary>
    /// The datacenter that should campaign first for a leaderless bucket: the healthiest reachable one, and among equals the first in ring order.
    /// <see cref="DatacenterId.None"/> if none is reachable.
    /// </summary>
    /// <param name="ring">The datacenters of the bucket, in ring order.</param>
    public DatacenterId FirstToLead(ReadOnlySpan<DatacenterId> ring)
    {
        var (first, best) = (DatacenterId.None, int.MaxValue);
        foreach (var datacenter in ring)
        {
            if (Find(datacenter) is { IsReachable: true } view && (2 * view.Condition.LeaderRank()) + (view.IsOnProbation ? 1 : 0) is var rank && rank < best)
            {
                (first, best) = (datacenter, rank);
            }
        }

        return first;
    }

    /// <summary>The members that get a low election priority, because a healthier voter can be reached and can lead instead.</summary>
    public IReadOnlyCollection<ReplicaId> FindSpared(GroupConfig config, StatelessMembers? stateless = null)
    {
        var best = int.MaxValue;
        foreach (var member in config.Members)
        {
            var view = Find(new DatacenterId(member.Datacenter));
            if (view.IsReachable && view.Current == member && config.IsVoter(member) && stateless?.Contains(member) != true)
            {
                best = Math.Min(best, view.Condition.LeaderRank());
            }
        }

        return [.. config.Members.Where(member => ConditionOf(new SiloId(member.Datacenter)).LeaderRank() > best)];
    }

    /// <summary>The members whose datacenter is unreachable, or has a new incarnation. A former incarnation never responds again.</summary>
    public List<ReplicaId> FindUnreachable(GroupConfig config)
    {
        List<ReplicaId> unreachable = [];
        foreach (var member in config.Members)
        {
            var view = Find(new DatacenterId(member.Datacenter));
            if (!view.IsReachable || view.Current != member)
            {
                unreachable.Add(member);
            }
        }

        return unreachable;
    }

    /// <summary>
    /// Whether a majority of the voters has memory for writes that grow the bucket. Without one, such a write would time out waiting for its commit.
    /// </summary>
    public bool HasMajorityMemory(GroupConfig config)
    {
        var (voters, full) = (0, 0);
        foreach (var member in config.Members)
        {
            if (config.IsVoter(member))
            {
                voters++;
                full += (ConditionOf(new DatacenterId(member.Datacenter)) & DatacenterCondition.MemoryFull) != 0 ? 1 : 0;
            }
        }

        return full == 0 || voters - full > voters / 2;
    }

    /// <summary>
    /// Whether puts would commit only with a voter whose disk is nearly exhausted. They would pile up ahead of the change of members that relieves it.
    /// </summary>
    public bool NeedsExhaustedDisk(GroupConfig config)
    {
        var reachable = config.Voters.Except(FindUnreachable(config)).ToList();
        var exhausted = reachable.Count(HasExhaustedDisk);
        return exhausted > 0 && reachable.Count - exhausted <= config.Voters.Length / 2;
    }

    /// <summary>
    /// Whether a member should catch up with the last space of its disk: its group must move it or replace another member, and has no majority without it.
    /// </summary>
    /// <param name="config">The members as it knows them. If it is a learner there, it may have replaced a voter since.</param>
    /// <param name="member">The member.</param>
    /// <param name="isLeaving">Whether the placement takes the bucket away from it.</param>
    /// <param name="silent">The silos that store nothing although they may be reachable.</param>
    public bool IsAwaited(GroupConfig config, ReplicaId member, bool isLeaving, SiloId[] silent)
    {
        var unreachable = FindUnreachable(config);
        return (isLeaving ? config.IsMember(member) : config.IsVoter(member) && unreachable.Exists(config.IsVoter))
            && (LacksMajority(config.Voters) || (config.IsJoint && LacksMajority(config.VotersOutgoing)));

        bool LacksMajority(IReadOnlyCollection<ReplicaId> voters) => voters.Count(CanStore) - (config.IsVoter(member) ? 0 : 1) <= voters.Count / 2;

        bool CanStore(ReplicaId voter) =>
            voter != member && !unreachable.Contains(voter) && !HasExhaustedDisk(voter) && !silent.Contains(new SiloId(voter.Datacenter));
    }

    /// <summary>The bytes of history that a bucket may keep, by the memory of this process and of the members that have its records.</summary>
    public long FindAffordableHistory(GroupConfig config, StatelessMembers logOnly) =>
        HasHolderWith(DatacenterCondition.MemoryFull, config, logOnly) ? HistoryBytesIfFull : IsMemoryShort ? HistoryBytesIfShort : long.MaxValue;

    /// <summary>Whether a reachable member that has the records of a bucket reports a condition.</summary>
    public bool HasHolderWith(DatacenterCondition condition, GroupConfig config, StatelessMembers logOnly)
    {
        foreach (var member in config.Members)
        {
            if (!logOnly.Contains(member) && Find(new DatacenterId(member.Datacenter)) is { IsReachable: true } view && (view.Condition & condition) != 0)
            {
                return true;
            }
        }

        return false;
    }

    private DatacenterView Find(DatacenterId datacenter)
    {
        foreach (var view in _datacenters)
        {
            if (view.Id == datacenter)
            {
                return view;
            }
        }

        return default;
    }

    private readonly record struct DatacenterView(
        SiloId Id, DatacenterId Home, bool IsReachable, ReplicaId Current, DatacenterCondition Condition, bool IsOnProbation);
}
