using OrleansStore.Consensus.Membership;

namespace OrleansStore.Service.Replicas;

/// <summary>Decides which sleeping buckets are woken so that their groups follow the topology, and when. Safe for concurrent use.</summary>
internal sealed class MoveWaker
{
    // This process cannot see the progress of a bucket that another silo of the datacenter has activated.
    private static readonly TimeSpan WaitWhenElsewhere = TimeSpan.FromSeconds(2);

    private readonly BucketSilo _silo;
    private readonly Action<BucketId> _wake;
    private readonly CopyQueue _copies;

    /// <param name="silo">The buckets.</param>
    /// <param name="wake">Wakes a bucket.</param>
    public MoveWaker(BucketSilo silo, Action<BucketId> wake)
    {
        (_silo, _wake) = (silo, wake);
        _copies = new CopyQueue(IsWaitingForSlot, wake);
    }

    /// <summary>Called with each tick.</summary>
    public void Tick() => _copies.Advance(_silo.Now);

    /// <summary>Wakes or queues a bucket that one of its datacenters reports as not settled.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="hasLog">Whether the local storage holds anything of it.</param>
    /// <param name="voters">The datacenters that are known to vote in its group; empty if they are not known.</param>
    public void OnUnsettled(BucketId bucket, bool hasLog, ReadOnlySpan<DatacenterId> voters)
    {
        var need = voters.IsEmpty ? MoveNeed.Step : _silo.Gate.IsShared ? AssessByVoters(bucket, voters) : Assess(bucket, hasLog);
        Schedule(bucket, need == MoveNeed.Nothing ? MoveNeed.Step : need);
    }

    /// <summary>Wakes or queues a bucket after a datacenter got a new incarnation or came back, unless that does not concern its group.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="hasLog">Whether the local storage holds anything of it.</param>
    public void OnMembersChanged(BucketId bucket, bool hasLog)
    {
        var need = _silo.Gate.IsShared ? MoveNeed.Step : Assess(bucket, hasLog);

        // A joining replica may be a voter without knowing it yet, and cannot wake its group.
        Schedule(bucket, need == MoveNeed.Nothing && HasJoiningHolder(bucket) ? MoveNeed.Step : need);
    }

    /// <summary>
    /// Returns the members of a bucket that the local replica has never stored or loaded: it would start with the founders. Returns null for any other
    /// bucket, and if another silo may have loaded it. A bucket with a witness has to be woken once, to make the witness drop its records.
    /// </summary>
    public GroupConfig? FindUnusedConfig(BucketId bucket, bool hasLog)
    {
        var placement = _silo.Placement;
        var isUnused = !hasLog && !_silo.Gate.IsShared && _silo.StatusOf(bucket) is null && placement.Contains(bucket)
            && placement.LayoutOf(bucket).Witness == DatacenterId.None
            && placement.FoundersOf(bucket).Contains(_silo.Local) && _silo.FounderOf(bucket, _silo.Local) == _silo.Members.Current(_silo.Local);
        if (!isUnused)
        {
            return null;
        }

        // The keyspace may be deleted while this runs, and its founders are then gone.
        var founders = placement.FoundersOf(bucket).ToArray().Select(datacenter => _silo.FounderOf(bucket, datacenter)).ToArray();
        return founders.Contains(ReplicaId.None) ? null : GroupConfig.Create(founders);
    }

    private void Schedule(BucketId bucket, MoveNeed need)
    {
        if (need == MoveNeed.Step)
        {
            _wake(bucket);
        }
        else if (need == MoveNeed.Copy)
        {
            _copies.Add(bucket);
        }
    }

    private MoveNeed Assess(BucketId bucket, bool hasLog)
    {
        var (placement, status) = (_silo.Placement, _silo.StatusOf(bucket));
        var config = status?.Config ?? FindUnusedConfig(bucket, hasLog);
        if (config is null || status is { HasNewerConfig: true })
        {
            return MoveNeed.Step;
        }

        var need = MembershipStep.Assess(config, placement.DatacentersOf(bucket), _silo.ClusterView, placement.LearnersOf(bucket));
        return need == MoveNeed.Newcomer && placement.LayoutOf(bucket).Witness != DatacenterId.None ? MoveNeed.Step : need;
    }

    private MoveNeed AssessByVoters(BucketId bucket, ReadOnlySpan<DatacenterId> voters)
    {
        foreach (var datacenter in _silo.Placement.DatacentersOf(bucket))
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
        var placement = _silo.Placement;
        return placement.Topology.Datacenters.Any(datacenter => _silo.Members.IsJoining(datacenter.Id) && placement.IsHeldBy(bucket, datacenter.Id));
    }

    private bool IsWaitingForSlot(BucketId bucket, TimeSpan sinceWoken)
    {
        if (!_silo.Placement.Contains(bucket) || sinceWoken >= _silo.Options.HibernateAfter + WaitWhenElsewhere)
        {
            return false;
        }

        return _silo.StatusOf(bucket) is null || !_silo.Gate.IsHere(bucket)
            ? !_silo.Gate.IsShared || sinceWoken < WaitWhenElsewhere
            : (_silo.Gate.IsShared && sinceWoken == TimeSpan.Zero) || Assess(bucket, hasLog: true) == MoveNeed.Copy;
    }
}
