using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Membership;

namespace OrleansStore.Service.Replicas;

/// <content>The bucket follows the topology: its members, its witness, its leader and its policy.</content>
internal sealed partial class BucketHost
{
    // Since when this leader has waited for a copy slot or for the target datacenter; null if it is not waiting.
    private MonotonicTime? _waitingToMoveSince;

    private void MoveMembers(BucketReplica replica, ReplicaTime time)
    {
        var config = replica.Config;
        if (ReferenceEquals(config, _settledConfig))
        {
            return;
        }

        if (!replica.IsAwakeLeader)
        {
            EndMove();
            _waitingToMoveSince = null;
            return;
        }

        var placement = _silo.Placement;
        var wanted = placement.DatacentersOf(Bucket);
        var learners = placement.LearnersOf(Bucket);
        var (witness, hasItsMembers) = (_seen!.Current(placement.LayoutOf(Bucket).Witness), MembershipStep.IsSettled(config, wanted, _seen, learners));
        replica.FollowWitness(time, witness, hasItsMembers);

        // Propose one change at a time. Repeated proposals would only lengthen the log, and then no replica could take over from a leader whose disk is full. A
        // leader that may lack its records leaves the change to its successor, because it could end up as the only voter.
        var change = !replica.CanChangeMembers || replica.State.Stateless.Contains(Id)
            ? null
            : MembershipStep.Next(config, wanted, _seen!, learner => replica.IsCaughtUp(learner), Id, learners);
        if (change is not null && (!MembershipStep.Moves(config, change) || CanCopyTo(replica, time, change.Changes[0].Id)))
        {
            replica.ProposeConfigChange(time, change);
        }
        else if (_isMoving && replica.CanChangeMembers
            && !config.Learners.Any(learner => _seen.IsReachable(new DatacenterId(learner.Datacenter)) && !replica.IsCaughtUp(learner)))
        {
            // Nothing is being copied. Release the slot, so that other buckets do not wait for an unreachable datacenter.
            EndMove();
        }

        // A group that has waited for long may sleep. The silo wakes it again when it is its turn.
        var isSettled = hasItsMembers && replica.State.Stateless.IsSettled(config, witness);
        var isWaiting = !isSettled && !_isMoving && MembershipStep.Assess(config, wanted, _seen, learners) is MoveNeed.Copy or MoveNeed.Newcomer;
        _waitingToMoveSince = isWaiting ? _waitingToMoveSince ?? time.Now : null;
        replica.IsChangingMembers = !isSettled && (_waitingToMoveSince is not { } since || time.Now - since < _silo.Options.HibernateAfter);
        if (isSettled)
        {
            _settledConfig = config;
            EndMove();
        }
    }

    /// <summary>
    /// Returns the replica in the primary datacenter. If the bucket is about to leave this datacenter, returns the first eligible replica that stays, so that
    /// the local one can give up leadership.
    /// </summary>
    private ReplicaId FindPreferredLeader(ClusterView cluster, GroupConfig config)
    {
        var ring = _silo.LeadersOf(Bucket);
        if (!ring.Contains(_silo.Local))
        {
            foreach (var datacenter in ring)
            {
                if (cluster.IsReachable(datacenter) && config.IsVoter(cluster.Current(datacenter)) && !_seenStateless!.Contains(cluster.Current(datacenter)))
                {
                    return cluster.Current(datacenter);
                }
            }
        }

        return cluster.Current(ring[0]);
    }

    /// <summary>Called before each request rather than on the next tick, because a caller may write immediately after changing the policy.</summary>
    private void ApplyPolicy(BucketReplica replica)
    {
        var placement = _silo.Placement;
        if (!ReferenceEquals(placement, _seenPlacement) && (_seenPlacement = placement).KeyspaceOf(Bucket) is { Rules: var rules } keyspace)
        {
            replica.Policy = new BucketPolicy(keyspace.Changed, rules.DefaultTimeToLive, rules.HistoryAge, rules.HistoryBytes);
            replica.AwaitsAllVoters = rules.AwaitsAllVoters;
        }
    }

    private bool CanCopyTo(BucketReplica replica, ReplicaTime time, ReplicaId newcomer) =>
        _seen!.IsReachable(new DatacenterId(newcomer.Datacenter)) && TryBeginMove() && replica.TryExpect(time, newcomer);

    private bool TryBeginMove() => _isMoving = _isMoving || _silo.TryBeginMove();

    private void EndMove()
    {
        if (_isMoving)
        {
            _isMoving = false;
            _silo.EndMove();
        }
    }
}
