using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus;

/// <summary>Leadership transfer (Raft thesis, section 3.10), either on request or initiated by the leader.</summary>
public sealed partial class RaftCore
{
    private const int MaxOfferBackoff = 64;

    private ReplicaId _transferTarget;

    // The number of election timeouts between transfer attempts to the preferred leader. It doubles after each attempt, so that a replica that cannot take over
    // causes little disruption.
    private int _offerBackoff = 1;
    private int _ticksToNextOffer;

    /// <summary>The target of the current leadership transfer; <see cref="ReplicaId.None"/> if no transfer is in progress.</summary>
    public ReplicaId TransferTarget => _transferTarget;

    /// <summary>
    /// The replica that should lead whenever it can, which is the one in the primary datacenter; <see cref="ReplicaId.None"/> for no preference. A leader
    /// transfers leadership to it once it has caught up.
    /// </summary>
    public ReplicaId PreferredLeader { get; set; }

    /// <summary>
    /// Requests a leadership transfer to <paramref name="target"/>. A follower forwards the request to its leader. The call has no effect if no leader is known
    /// or the target is not a voter. Proposals are rejected during a transfer, and the transfer is aborted after an election timeout.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="target">The replica that should become leader.</param>
    public void TransferLeadership(MonotonicTime now, ReplicaId target)
    {
        Observe(now);
        WakeUp();
        HandleTransferLeadership(target);
    }

    /// <summary>
    /// Finds a voter that could lead immediately: it has responded recently, and its durable log is as long as the leader's. The preferred leader ranks first,
    /// and members with low election priority rank last. Returns <see cref="ReplicaId.None"/> if there is no such voter or this replica is not the leader.
    /// </summary>
    public ReplicaId FindSuccessor()
    {
        var found = ReplicaId.None;
        if (_role == RaftRole.Leader)
        {
            foreach (var member in _tracker.Members)
            {
                var canLead = member.Id != Id && !Stateless.Contains(member.Id)
                    && member is { IsLearner: false, RecentActive: true, State: ProgressState.Replicate }
                    && member.Match == _log.LastIndex;
                found = canLead && (found == ReplicaId.None || RankOf(member.Id) > RankOf(found)) ? member.Id : found;
            }
        }

        return found;
    }

    /// <summary>
    /// Finds a voter that can take over from a leader with low election priority once its in-flight entries arrive. The voter must have normal priority, have
    /// responded recently, and hold all committed entries. The preferred leader ranks first. Returns <see cref="ReplicaId.None"/> if there is no such voter or
    /// this replica is not the leader.
    /// </summary>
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

        // A new request replaces the previous one, even if its target is the current leader.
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
        // Invariant "lease safety": from now on, voters may grant votes despite their promises, for as long as this message or the vote requests that it
        // triggers may be in flight.
        _lease.Forfeit();
        Send(new RaftMessage { Type = RaftMessageType.TimeoutNow, To = target });
    }

    private void HandleTimeoutNow()
    {
        if (_role == RaftRole.Follower && !_mayLead)
        {
            // The leader rejects proposals until the transfer completes or times out. Cancel the transfer by asking the leader to keep leading.
            HandleTransferLeadership(_leader);
        }
        else if (_role == RaftRole.Follower)
        {
            StartCampaign(isTransfer: true);
        }
    }

    /// <summary>Transfers leadership to the preferred replica if it is ready to take over. Called on every heartbeat.</summary>
    /// <param name="elapsedTicks">The ticks since the previous heartbeat.</param>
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
