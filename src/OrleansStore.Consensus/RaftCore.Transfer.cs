using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus;

/// <summary>Leadership transfer (Raft thesis, section 3.10), asked for or on the leader's own account.</summary>
public sealed partial class RaftCore
{
    private const int MaxOfferBackoff = 64;

    private ReplicaId _transferTarget;

    // Election timeouts between two offers to the preferred leader; doubled each time, so that a replica that cannot take over costs little.
    private int _offerBackoff = 1;
    private int _ticksToNextOffer;

    /// <summary>The replica that leadership is being handed to; <see cref="ReplicaId.None"/> while no transfer is under way.</summary>
    public ReplicaId TransferTarget => _transferTarget;

    /// <summary>The replica that shall lead whenever it can: that of the primary datacenter. A leader hands over to it once it holds the whole log.
    /// <see cref="ReplicaId.None"/> for no preference.</summary>
    public ReplicaId PreferredLeader { get; set; }

    /// <summary>Asks that <paramref name="target"/> shall lead. A follower hands the wish to its leader. Without effect where no leader is known, and where
    /// the target is no voter. While a transfer is under way proposals are refused; it is given up after an election timeout.</summary>
    /// <param name="now">The time.</param>
    /// <param name="target">The replica that shall lead.</param>
    public void TransferLeadership(MonotonicTime now, ReplicaId target)
    {
        Observe(now);
        WakeUp();
        HandleTransferLeadership(target);
    }

    /// <summary>The voter that could lead at once: it was heard of lately and its durable log is as long as the leader's; the preferred leader first, those that are spared last.
    /// <see cref="ReplicaId.None"/> where there is none, or this replica does not lead.</summary>
    public ReplicaId FindSuccessor()
    {
        var found = ReplicaId.None;
        if (_role == RaftRole.Leader)
        {
            foreach (var member in _tracker.Members)
            {
                var canLead = member.Id != Id && !Stateless.Contains(member.Id) && member is { IsLearner: false, RecentActive: true, State: ProgressState.Replicate } && member.Match == _log.LastIndex;
                found = canLead && (found == ReplicaId.None || RankOf(member.Id) > RankOf(found)) ? member.Id : found;
            }
        }

        return found;
    }

    /// <summary>The voter that can take over from a leader that is spared, after it has got what is under way to it: it is not spared itself, was heard of lately and holds everything that is committed;
    /// the preferred leader first. <see cref="ReplicaId.None"/> where there is none, or this replica does not lead.</summary>
    public ReplicaId FindRelief()
    {
        var found = ReplicaId.None;
        if (_role == RaftRole.Leader && !_tracker.Config.IsJoint && !IsConfigChangeBeingApplied)
        {
            foreach (var member in _tracker.Members)
            {
                var canLead = !Spared.Contains(member.Id) && CanTakeOverSoon(member.Id);
                found = canLead && (found == ReplicaId.None || member.Id == PreferredLeader) ? member.Id : found;
            }
        }

        return found;
    }

    private int RankOf(ReplicaId member) => (Spared.Contains(member) ? 0 : 2) + (member == PreferredLeader ? 1 : 0);

    private bool CanTakeOverSoon(ReplicaId replica) =>
        replica != Id && _tracker.Config.IsVoter(replica) && !Stateless.Contains(replica)
        && _tracker.Find(replica) is { RecentActive: true, State: ProgressState.Replicate } member
        && member.Match >= _log.Commit;

    private void HandleTransferLeadership(ReplicaId target)
    {
        if (_role == RaftRole.Follower && _leader != ReplicaId.None)
        {
            Send(new RaftMessage { Type = RaftMessageType.TransferLeadership, From = target, To = _leader });
        }

        if (_role != RaftRole.Leader || _tracker.Find(target) is not { IsLearner: false } member || _transferTarget == target)
        {
            return;
        }

        // A new wish replaces the old one, also where it is that nothing shall change.
        _transferTarget = ReplicaId.None;
        if (target == Id)
        {
            return;
        }

        // The transfer gets a whole election timeout.
        _electionElapsedTicks = 0;
        _transferTarget = target;
        if (member.Match == _log.LastIndex)
        {
            SendTimeoutNow(target);
        }
        else
        {
            SendAppend(member);
        }
    }

    private void SendTimeoutNow(ReplicaId target)
    {
        // Invariant "lease safety": from here on votes may be granted in spite of promises, for as long as this message or its offspring may be under way.
        _lease.Forfeit();
        Send(new RaftMessage { Type = RaftMessageType.TimeoutNow, To = target });
    }

    private void HandleTimeoutNow()
    {
        if (_role == RaftRole.Follower && !_mayLead)
        {
            // The leader refuses proposals until the transfer has happened or its time is up: it had better stay.
            HandleTransferLeadership(_leader);
        }
        else if (_role == RaftRole.Follower)
        {
            StartCampaign(isTransfer: true);
        }
    }

    /// <summary>Hands leadership to the preferred replica where it could take over at once. Called at each heartbeat.</summary>
    /// <param name="elapsedTicks">Since the last one.</param>
    private void OfferLeadershipToPreferred(int elapsedTicks)
    {
        _ticksToNextOffer -= elapsedTicks;
        if (PreferredLeader == Id || PreferredLeader == ReplicaId.None || Spared.Contains(PreferredLeader))
        {
            _offerBackoff = 1;
            return;
        }

        // A replica does not campaign while its log has a configuration change that it has not applied.
        var isChangingMembers = _tracker.Config.IsJoint || IsConfigChangeBeingApplied;
        if (_ticksToNextOffer <= 0 && _transferTarget == ReplicaId.None && !isChangingMembers && CanTakeOverSoon(PreferredLeader))
        {
            _ticksToNextOffer = _offerBackoff * _options.ElectionTimeoutTicks;
            _offerBackoff = Math.Min(_offerBackoff * 2, MaxOfferBackoff);
            HandleTransferLeadership(PreferredLeader);
        }
    }
}
