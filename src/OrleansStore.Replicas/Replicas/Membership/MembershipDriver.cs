using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus.Membership;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Cluster;

namespace OrleansStore.Service.Replicas.Membership;

/// <summary>Has the leader of one bucket move its group to the members and the witness that the topology assigns. Used only in the bucket's turns.</summary>
/// <remarks>
/// In a move between silos, a leaving leader sends the copy before it hands over, so that the copy is local. The copy may fill the new silo's disk, so that
/// silo gets no vote until it has stored a further entry, and none while half of its reserve is used.
/// <para>A leaving leader removes itself only if no voter takes over within five seconds.</para>
/// </remarks>
/// <param name="bucket">The bucket.</param>
/// <param name="id">The local replica.</param>
/// <param name="topology">The target placement.</param>
/// <param name="slots">The copy slots of the process.</param>
/// <param name="maxWaitAwake">How long a group stays awake while it waits for a copy slot or for the target datacenter.</param>
internal sealed class MembershipDriver(BucketId bucket, ReplicaId id, SiloTopology topology, CopySlots slots, TimeSpan maxWaitAwake)
{
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(5);

    // The configuration that was found to match the topology under the last view.
    private GroupConfig? _settledConfig;

    // Since when this leader has waited for a copy slot or for the target datacenter; null if it is not waiting.
    private MonotonicTime? _waitingSince;
    private bool _holdsSlot;

    // Since when this leader has tried to hand over in order to be removed.
    private (Term Term, MonotonicTime Since) _handover;

    /// <summary>Makes the next step check the members again, because the view has changed.</summary>
    public void Invalidate() => _settledConfig = null;

    /// <summary>Whether a step has found that the group has its intended members, so that further steps would do nothing.</summary>
    public bool IsSettled(BucketReplica replica) => ReferenceEquals(replica.Config, _settledConfig);

    /// <summary>Lets a waiting group stay awake for the full time again.</summary>
    public void RestartWait() => _waitingSince = null;

    /// <summary>Proposes the next change, if the replica leads and one is due.</summary>
    public void Step(BucketReplica replica, ReplicaTime time, ClusterView view)
    {
        if (IsSettled(replica))
        {
            return;
        }

        if (!replica.IsAwakeLeader)
        {
            ReleaseSlot();
            _waitingSince = null;
            return;
        }

        var (config, placement) = (replica.Config, topology.Placement);
        var wanted = placement.SilosOf(bucket);
        var learners = placement.LearnersOf(bucket);
        var (witness, hasItsMembers) = (view.Current(placement.WitnessOf(bucket)), MembershipStep.IsSettled(config, wanted, view, learners));
        replica.FollowWitness(time, witness, hasItsMembers);

        var change = FindChange(replica, view, placement, kept: id);
        if (change is not null && (!MembershipStep.Moves(config, change) || TryBeginCopy(replica, time, view, change.Changes[0].Id)))
        {
            replica.ProposeConfigChange(time, change);
        }
        else if (_holdsSlot && replica.CanChangeMembers && !IsCopying(replica, view))
        {
            // Release the slot, so that other buckets do not wait for an unreachable datacenter.
            ReleaseSlot();
        }

        if (change is null && replica.CanChangeMembers && !wanted.Contains(topology.Local))
        {
            MakeWayForSibling(replica, view, view.Current(placement.SiloOf(bucket, topology.Home)));
            LeaveIfOverdue(replica, time, view, placement);
        }

        // A group that has waited for long may sleep. The silo wakes it again when it is its turn.
        var isSettled = hasItsMembers && replica.State.Stateless.IsSettled(config, witness);
        var isWaiting = !isSettled && !_holdsSlot && MembershipStep.Assess(config, wanted, view, learners) is MoveNeed.Copy or MoveNeed.Newcomer;
        _waitingSince = isWaiting ? _waitingSince ?? time.Now : null;
        replica.IsChangingMembers = !isSettled && (_waitingSince is not { } since || time.Now - since < maxWaitAwake);
        if (isSettled)
        {
            _settledConfig = config;
            ReleaseSlot();
        }
    }

    public void ReleaseSlot()
    {
        if (_holdsSlot)
        {
            _holdsSlot = false;
            slots.Release();
        }
    }

    // A learner still looks caught up after it has died. With a vote, it would stop a group that had one voter, for good if it never returns.
    // So would one whose disk has filled up since its copy.
    private static bool CanTakeOver(BucketReplica replica, ClusterView view, ReplicaId learner) =>
        replica.IsCaughtUp(learner) && view.IsReachable(new DatacenterId(learner.Datacenter)) && !view.HasExhaustedDisk(learner);

    private static bool IsCopying(BucketReplica replica, ClusterView view) =>
        replica.Config.Learners.Any(learner => view.IsReachable(new DatacenterId(learner.Datacenter)) && !replica.IsCaughtUp(learner));

    // Propose one change at a time. Repeated proposals would only lengthen the log, and then no replica could take over from a leader whose disk is full. A
    // leader that may lack its records leaves the change to its successor, because it could end up as the only voter.
    private ConfigChange? FindChange(BucketReplica replica, ClusterView view, PlacementMap map, ReplicaId kept) =>
        !replica.CanChangeMembers || replica.State.Stateless.Contains(id) || HasUnknownMember(replica.Config, view)
            || !topology.Children.AllowsMove(map, bucket, replica)
            ? null
            : MembershipStep.Next(replica.Config, map.SilosOf(bucket), view, member => CanTakeOver(replica, view, member), kept, map.LearnersOf(bucket));

    // A leader that does not know the datacenter of a member could give that datacenter a second vote.
    private bool HasUnknownMember(GroupConfig config, ClusterView view) =>
        topology.Placement.Topology is var known
        && (view.Epoch != known.Epoch || config.Members.Any(member => member.Datacenter > known.LastDatacenter.Value));

    /// <summary>Hands over once the new silo of this datacenter has its copy, so that the next leader exchanges the two voters.</summary>
    private void MakeWayForSibling(BucketReplica replica, ClusterView view, ReplicaId sibling)
    {
        if (sibling != id && replica.Config.IsMember(sibling) && replica.IsCaughtUp(sibling))
        {
            replica.PreferredLeader = ListSuccessors(replica, view).OrderBy(replica.Spared.Contains).FirstOrDefault(replica.PreferredLeader);
        }
    }

    /// <summary>Has this leader remove itself if no voter takes over, for example because of a full disk or a wrong clock. That costs an election.</summary>
    private void LeaveIfOverdue(BucketReplica replica, ReplicaTime time, ClusterView view, PlacementMap placement)
    {
        // The group needs another candidate than the one that has failed to take over.
        if (FindChange(replica, view, placement, kept: ReplicaId.None) is not { } change
            || (change.Changes[0].Type != ConfigChangeType.AddVoter && ListSuccessors(replica, view).Count() < 2))
        {
            _handover = default;
        }
        else if (_handover.Term != replica.Status.Term)
        {
            _handover = (replica.Status.Term, time.Now);
        }
        else if (time.Now - _handover.Since >= HandoverTimeout)
        {
            replica.ProposeConfigChange(time, change);
        }
    }

    private IEnumerable<ReplicaId> ListSuccessors(BucketReplica replica, ClusterView view) =>
        replica.Config.Voters.Except(view.FindUnreachable(replica.Config)).Where(voter => voter != id && !replica.State.Stateless.Contains(voter));

    private bool TryBeginCopy(BucketReplica replica, ReplicaTime time, ClusterView view, ReplicaId newcomer) =>
        view.IsReachable(new DatacenterId(newcomer.Datacenter)) && TryTakeSlot() && replica.TryExpect(time, newcomer);

    private bool TryTakeSlot() => _holdsSlot = _holdsSlot || slots.TryTake();
}
