using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Roles;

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
internal sealed class Hibernator(
    RaftOptions options,
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    ElectionTimer electionTimer,
    LeaderLease lease,
    ReadLeaseHolders holders,
    VoterPromise promise,
    HeartbeatSender heartbeats,
    LinearizableReads reads,
    LeadershipTransfer transfer,
    RoleTransitions transitions,
    Outbox outbox)
{
    private MonotonicTime _handshakeStart;
    private int _handshakeTicks;

    public bool IsIdleLeader =>
        self.IsLeader && self.IsAwake && !tracker.Config.IsJoint && !transfer.IsInProgress && !reads.HasPendingRequests && reads.HasCommittedInTerm
        && log.Commit == log.LastIndex && log.Applied == log.LastIndex && log.Durable == log.LastIndex && transfer.Postponed is null;

    /// <inheritdoc cref="RaftCore.TryHibernate" path="/summary"/>
    public bool TryBeginHandshake(IReadOnlyCollection<ReplicaId> unreachable)
    {
        if (!IsIdleLeader || holders.Any || !AreReachableMembersUpToDate(unreachable))
        {
            return false;
        }

        self.Hibernation = HibernationPhase.Draining;
        _handshakeStart = clock.Now;
        _handshakeTicks = 0;

        // The handshake carries the commit index. A later commit notice would wake the members again.
        heartbeats.Reset();
        lease.Release(clock.Now);
        foreach (var member in tracker.Members)
        {
            member.HibernationConfirmed = member.Id == self.Id || unreachable.Contains(member.Id);
        }

        SendRequests();
        SleepIfAllConfirmed();
        return true;
    }

    /// <summary>Repeats the handshake in place of each heartbeat, and abandons it after an election timeout.</summary>
    public void TickHandshake()
    {
        if (heartbeats.HasIntervalEnded)
        {
            heartbeats.RestartInterval();
            SendRequests();
        }

        if (++_handshakeTicks >= options.ElectionTimeoutTicks)
        {
            Wake();
        }
    }

    public void HandleRequest(in RaftMessage request)
    {
        // Rule 2: a later message from the leader has overtaken this one.
        if (self.IsLeader || (self.LastLeaderSend is { } last && last > request.SentAt))
        {
            return;
        }

        transitions.Follow(request);
        var agrees = log.InstallingSnapshot is null && log.Durable >= request.Index && log.LastEntry == new EntryId(request.LogTerm, request.Index);
        if (agrees)
        {
            log.CommitTo(request.Commit);

            // A leader of this term exists, which proves that the leases of earlier terms have expired. All earlier promises can end here.
            promise.Release();
            self.Hibernation = HibernationPhase.Asleep;
        }

        outbox.Send(new RaftMessage
        {
            Type = RaftMessageType.HibernateResponse,
            To = request.From,
            Index = log.LastIndex,
            Reject = !agrees,
            SentAt = request.SentAt,
        });
    }

    public void HandleResponse(Progress member, in RaftMessage response)
    {
        if (self.Hibernation != HibernationPhase.Draining || response.SentAt != _handshakeStart)
        {
            return;
        }

        if (response.Reject)
        {
            Wake();
            return;
        }

        member.HibernationConfirmed = true;
        SleepIfAllConfirmed();
    }

    /// <inheritdoc cref="RaftCore.TryDoze" path="/summary"/>
    public bool TrySleepWithoutLeader()
    {
        var isLeaderlessNonVoter = self.IsFollower && tracker.Find(self.Id) is null or { IsLearner: true } && electionTimer.HasBaseTimeoutElapsed;
        if (!isLeaderlessNonVoter || !self.IsAwake || log.InstallingSnapshot is not null || log.Durable != log.LastIndex)
        {
            return false;
        }

        self.Hibernation = HibernationPhase.Asleep;
        return true;
    }

    /// <summary>Wakes the replica, or abandons a handshake that is in progress.</summary>
    public void Wake()
    {
        if (self.IsAwake)
        {
            return;
        }

        self.Hibernation = HibernationPhase.Awake;
        electionTimer.Restart();
        heartbeats.RestartInterval();
        if (self.IsLeader)
        {
            // Members that have agreed are already asleep. Wake them before sending them any request.
            heartbeats.Broadcast();
        }
    }

    private bool AreReachableMembersUpToDate(IReadOnlyCollection<ReplicaId> unreachable)
    {
        foreach (var member in tracker.Members)
        {
            var isUpToDate = member.State == ProgressState.Replicate && member.Match == log.LastIndex;
            if (member.Id != self.Id && !isUpToDate && !unreachable.Contains(member.Id))
            {
                return false;
            }
        }

        return true;
    }

    private void SendRequests()
    {
        foreach (var member in tracker.Members)
        {
            if (!member.HibernationConfirmed)
            {
                outbox.Send(new RaftMessage
                {
                    Type = RaftMessageType.Hibernate,
                    To = member.Id,
                    Index = log.LastIndex,
                    LogTerm = log.LastEntry.Term,
                    Commit = log.Commit,
                    SentAt = _handshakeStart,
                });
            }
        }
    }

    private void SleepIfAllConfirmed()
    {
        foreach (var member in tracker.Members)
        {
            if (!member.HibernationConfirmed)
            {
                return;
            }
        }

        self.Hibernation = HibernationPhase.Asleep;
    }
}
