using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus;

/// <summary>Hibernation: an idle group stops its timers with a handshake, so that no replica keeps waiting for a sleeping leader.</summary>
/// <remarks>
/// <para>The leader releases its lease and sends its term, last index and commit index to each reachable member. It sleeps once all of them have agreed. A
/// member agrees if its durable log ends at that index. The member then knows that all entries are committed, and it releases its vote promise because the
/// leader no longer holds a lease.</para>
/// <para>A handshake may be abandoned, and its messages may be delayed. A delayed message must not release a promise that a newer heartbeat has renewed and
/// that the leader relies on. The following rules prevent this:</para>
/// <list type="number">
/// <item>The handshake carries the time h at which it began, in the leader's clock. The leader's lease counts only messages sent after h.</item>
/// <item>A member that has accepted any message sent after h ignores the handshake.</item>
/// <item>A promise that the handshake releases was therefore last renewed by a message sent at or before h, and no lease depends on it.</item>
/// </list>
/// </remarks>
public sealed partial class RaftCore
{
    private HibernationPhase _hibernation = HibernationPhase.Awake;
    private MonotonicTime _drainingSince;
    private int _drainingTicks;

    /// <summary>The hibernation state of this replica. A new message or request wakes the replica; a tick does not.</summary>
    public HibernationPhase Hibernation => _hibernation;

    /// <summary>
    /// Starts the hibernation handshake of an idle group. It ends in <see cref="HibernationPhase.Asleep"/>, or is abandoned if a request arrives, a member
    /// rejects it, or an election timeout passes.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="unreachable">Members that are known to be down. The leader does not wait for them.</param>
    /// <returns>False, with no effect, if this replica is not the leader, is not idle, or a reachable member does not hold the whole log.</returns>
    public bool TryHibernate(MonotonicTime now, IReadOnlyCollection<ReplicaId> unreachable)
    {
        Observe(now);
        if (!IsIdleLeader)
        {
            return false;
        }

        foreach (var member in _tracker.Members)
        {
            var isUpToDate = member is { State: ProgressState.Replicate } && member.Match == _log.LastIndex;
            if (member.Id != Id && !isUpToDate && !unreachable.Contains(member.Id))
            {
                return false;
            }
        }

        _hibernation = HibernationPhase.Draining;
        _drainingSince = _now;
        _drainingTicks = 0;
        _heartbeatElapsedTicks = 0;

        // The handshake carries the commit index. A later heartbeat would wake the members again.
        _owesCommitNotice = false;
        _lease.Release(_now);
        foreach (var member in _tracker.Members)
        {
            member.HibernationConfirmed = member.Id == Id || unreachable.Contains(member.Id);
        }

        BroadcastHibernate();
        FallAsleepIfConfirmed();
        return true;
    }

    /// <summary>
    /// Puts a non-voting replica to sleep if it has not heard from a leader for an election timeout. No other replica depends on it, and it has no leader to
    /// perform the handshake with. Its vote promise remains in effect.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <returns>False, with no effect, if this replica is a voter, has recently heard from a leader, or has unfinished work.</returns>
    public bool TryDoze(MonotonicTime now)
    {
        Observe(now);
        var isAlone = _role == RaftRole.Follower && _tracker.Find(Id) is null or { IsLearner: true } && _electionElapsedTicks >= _options.ElectionTimeoutTicks;
        if (!isAlone || _hibernation != HibernationPhase.Awake || _log.InstallingSnapshot is not null || _log.Durable != _log.LastIndex)
        {
            return false;
        }

        _hibernation = HibernationPhase.Asleep;
        return true;
    }

    /// <summary>Wakes a sleeping replica. A leader resumes sending heartbeats, and a follower expects one within an election timeout.</summary>
    /// <param name="now">The current time.</param>
    public void Wake(MonotonicTime now)
    {
        Observe(now);
        WakeUp();
    }

    private bool IsIdleLeader =>
        _role == RaftRole.Leader && _hibernation == HibernationPhase.Awake && !_tracker.Config.IsJoint
        && _transferTarget == ReplicaId.None && _reads.Count == 0 && _earlyReads.Count == 0 && HasCommittedInTerm
        && _log.Commit == _log.LastIndex && _log.Applied == _log.LastIndex && _log.Durable == _log.LastIndex;

    private void BroadcastHibernate()
    {
        foreach (var member in _tracker.Members)
        {
            if (!member.HibernationConfirmed)
            {
                Send(new RaftMessage
                {
                    Type = RaftMessageType.Hibernate,
                    To = member.Id,
                    Index = _log.LastIndex,
                    LogTerm = _log.LastEntry.Term,
                    Commit = _log.Commit,
                    SentAt = _drainingSince,
                });
            }
        }
    }

    private void HandleHibernate(in RaftMessage message)
    {
        if (_role == RaftRole.Leader || (_lastLeaderSend is { } last && last > message.SentAt))
        {
            return;
        }

        if (_role != RaftRole.Follower)
        {
            BecomeFollower(_term, message.From);
        }

        _leader = message.From;
        _electionElapsedTicks = 0;
        _insistsForTicks = 0;
        _lastLeaderSend = message.SentAt;
        var agrees = _log.InstallingSnapshot is null && _log.Durable >= message.Index
            && _log.LastEntry == new EntryId(message.LogTerm, message.Index);
        if (agrees)
        {
            _log.CommitTo(message.Commit);

            // A leader of this term exists, which proves that the leases of earlier terms have expired. All earlier promises can end here.
            _promise.Release();
            _hibernation = HibernationPhase.Asleep;
        }

        Send(new RaftMessage
        {
            Type = RaftMessageType.HibernateResponse,
            To = message.From,
            Index = _log.LastIndex,
            Reject = !agrees,
            SentAt = message.SentAt,
        });
    }

    private void HandleHibernateResponse(Progress member, in RaftMessage response)
    {
        if (_hibernation != HibernationPhase.Draining || response.SentAt != _drainingSince)
        {
            return;
        }

        if (response.Reject)
        {
            WakeUp();
            return;
        }

        member.HibernationConfirmed = true;
        FallAsleepIfConfirmed();
    }

    private void FallAsleepIfConfirmed()
    {
        foreach (var member in _tracker.Members)
        {
            if (!member.HibernationConfirmed)
            {
                return;
            }
        }

        _hibernation = HibernationPhase.Asleep;
    }

    private void TickHibernation()
    {
        if (_hibernation == HibernationPhase.Draining && ++_drainingTicks >= _options.ElectionTimeoutTicks)
        {
            WakeUp();
        }
    }

    /// <summary>Wakes the replica, or abandons a hibernation handshake that is in progress.</summary>
    private void WakeUp()
    {
        if (_hibernation == HibernationPhase.Awake)
        {
            return;
        }

        _hibernation = HibernationPhase.Awake;
        _electionElapsedTicks = 0;
        _heartbeatElapsedTicks = 0;
        if (_role == RaftRole.Leader)
        {
            // Members that have agreed are already asleep. Wake them before sending them any request.
            BroadcastHeartbeat();
        }
    }
}
