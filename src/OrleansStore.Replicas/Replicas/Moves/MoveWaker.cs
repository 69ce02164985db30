using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Upkeep;

namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Decides which sleeping buckets are woken so that their groups follow the topology, and when. Safe for concurrent use.</summary>
internal sealed class MoveWaker
{
    // This process cannot see the progress of a bucket that another silo of the datacenter has activated.
    private static readonly TimeSpan WaitWhenElsewhere = TimeSpan.FromSeconds(2);

    private readonly SiloTopology _topology;
    private readonly ClusterMonitor _cluster;
    private readonly HostTable _hosts;
    private readonly IActivationGate _gate;
    private readonly BucketWaker _waker;
    private readonly TimeSpan _hibernateAfter;
    private readonly CopyQueue _copies;

    public MoveWaker(SiloTopology topology, ClusterMonitor cluster, HostTable hosts, IActivationGate gate, BucketWaker waker, TimeSpan hibernateAfter)
    {
        (_topology, _cluster, _hosts, _gate, _waker, _hibernateAfter) = (topology, cluster, hosts, gate, waker, hibernateAfter);
        _copies = new CopyQueue(IsWaitingForSlot, waker.Wake);
    }

    /// <summary>Called with each tick.</summary>
    public void Tick(MonotonicTime now) => _copies.Advance(now);

    /// <summary>Wakes or queues a bucket that one of its datacenters reports as not settled.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="hasLog">Whether the local storage holds anything of it.</param>
    /// <param name="voters">The datacenters that are known to vote in its group; empty if they are not known.</param>
    public void OnUnsettled(BucketId bucket, bool hasLog, ReadOnlySpan<DatacenterId> voters)
    {
        var need = voters.IsEmpty ? MoveNeed.Step : _gate.IsShared ? AssessByVoters(bucket, voters) : Assess(bucket, hasLog);
        Schedule(bucket, need == MoveNeed.Nothing ? MoveNeed.Step : need);
    }

    /// <summary>Wakes or queues the buckets whose groups are affected because a datacenter has a new incarnation or has come back.</summary>
    /// <param name="stored">The buckets of which the local storage holds anything.</param>
    public void OnMembersChanged(HashSet<BucketId> stored)
    {
        foreach (var bucket in _topology.Placement.AllBuckets)
        {
            // A replica that is not a founder and has never heard from a leader cannot wake its group. Another replica must do that.
            if (_topology.HasFoundingIncarnation(bucket) || stored.Contains(bucket))
            {
                var need = _gate.IsShared ? MoveNeed.Step : Assess(bucket, hasLog: stored.Contains(bucket));

                // A joining replica may be a voter without knowing it yet, and cannot wake its group.
                Schedule(bucket, need == MoveNeed.Nothing && HasJoiningHolder(bucket) ? MoveNeed.Step : need);
            }
        }
    }

    /// <summary>
    /// Returns the members of a bucket that the local replica has never stored or loaded: it would start with the founders. Returns null for any other
    /// bucket, and if another silo may have loaded it. A bucket with a witness has to be woken once, to make the witness drop its records.
    /// </summary>
    public GroupConfig? FindUnusedConfig(BucketId bucket, bool hasLog)
    {
        var placement = _topology.Placement;
        var isUnused = !hasLog && !_gate.IsShared && _hosts.StatusOf(bucket) is null && placement.Contains(bucket)
            && placement.WitnessOf(bucket) == DatacenterId.None
            && placement.FoundersOf(bucket).Contains(_topology.Local) && _topology.HasFoundingIncarnation(bucket);
        if (!isUnused)
        {
            return null;
        }

        // The keyspace may be deleted while this runs, and its founders are then gone.
        var founders = placement.FoundersOf(bucket).ToArray().Select(datacenter => _topology.FounderOf(bucket, datacenter)).ToArray();
        return founders.Contains(ReplicaId.None) ? null : GroupConfig.Create(founders);
    }

    private void Schedule(BucketId bucket, MoveNeed need)
    {
        if (need == MoveNeed.Step)
        {
            _waker.Wake(bucket);
        }
        else if (need == MoveNeed.Copy)
        {
            _copies.Add(bucket);
        }
    }

    private MoveNeed Assess(BucketId bucket, bool hasLog)
    {
        var (placement, status) = (_topology.Placement, _hosts.StatusOf(bucket));
        var config = status?.Config ?? FindUnusedConfig(bucket, hasLog);
        if (config is null || status is { HasNewerConfig: true })
        {
            return MoveNeed.Step;
        }

        var need = MembershipStep.Assess(config, placement.SilosOf(bucket), _cluster.View, placement.LearnersOf(bucket));
        return need == MoveNeed.Newcomer && placement.WitnessOf(bucket) != DatacenterId.None ? MoveNeed.Step : need;
    }

    private MoveNeed AssessByVoters(BucketId bucket, ReadOnlySpan<DatacenterId> voters)
    {
        foreach (var datacenter in _topology.Placement.SilosOf(bucket))
        {
            if (!voters.Contains(datacenter))
            {
                return MoveNeed.Copy;
            }
        }

        return MoveNeed.Step;
    }

    private bool HasJoiningHolder(BucketId bucket)
    {
        var placement = _topology.Placement;
        return placement.Topology.Silos.Any(datacenter => _topology.Members.IsJoining(datacenter.Id) && placement.IsHeldBy(bucket, datacenter.Id));
    }

    private bool IsWaitingForSlot(BucketId bucket, TimeSpan sinceWoken)
    {
        if (!_topology.Placement.Contains(bucket) || sinceWoken >= _hibernateAfter + WaitWhenElsewhere)
        {
            return false;
        }

        return _hosts.StatusOf(bucket) is null || !_gate.IsHere(bucket)
            ? !_gate.IsShared || sinceWoken < WaitWhenElsewhere
            : (_gate.IsShared && sinceWoken == TimeSpan.Zero) || Assess(bucket, hasLog: true) == MoveNeed.Copy;
    }
}
