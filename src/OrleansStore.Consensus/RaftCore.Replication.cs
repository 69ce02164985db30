using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>The leader's side of replication: appends (Raft section 5.3), commitment (5.4.2), heartbeats, and the responses to them.</summary>
public sealed partial class RaftCore
{
    /// <summary>Reports that messages to a member may have been lost. The leader probes the member before it sends more entries.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="peer">The member.</param>
    public void ReportUnreachable(MonotonicTime now, ReplicaId peer)
    {
        Observe(now);
        if (_role != RaftRole.Leader)
        {
            return;
        }

        if (_transferTarget == peer)
        {
            // An unreachable replica cannot take over, and proposals are refused until the transfer ends.
            _transferTarget = ReplicaId.None;
        }

        if (_tracker.Find(peer) is { State: ProgressState.Replicate } member)
        {
            member.BecomeProbe();
        }
    }

    /// <summary>Reports the result of a snapshot transfer to the leader.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="peer">The member it was sent to.</param>
    /// <param name="isDelivered">Whether the member received the whole snapshot.</param>
    public void ReportSnapshot(MonotonicTime now, ReplicaId peer, bool isDelivered)
    {
        Observe(now);
        if (_role != RaftRole.Leader || _tracker.Find(peer) is not { State: ProgressState.Snapshot } member)
        {
            return;
        }

        if (!isDelivered)
        {
            member.AbortSnapshot();
        }

        member.BecomeProbe();

        // If the snapshot was delivered, the member's response will arrive shortly. Otherwise, retry after the next heartbeat response.
        member.FlowPaused = true;
    }

    private void TickLeader()
    {
        _electionElapsedTicks++;
        _heartbeatElapsedTicks++;
        if (_electionElapsedTicks >= _options.ElectionTimeoutTicks)
        {
            _electionElapsedTicks = 0;
            if (_options.CheckQuorum)
            {
                CheckQuorum();
            }

            // Raft thesis, section 3.10: abort a transfer that has not completed within an election timeout.
            _transferTarget = ReplicaId.None;
        }

        if (_role != RaftRole.Leader)
        {
            return;
        }

        LeaveJointIfDue();

        // While a proposal is in flight, another append is likely to follow soon and will carry the commit index.
        var isNoticeDue = _owesCommitNotice && _log.Commit == _log.LastIndex;
        if (_hibernation == HibernationPhase.Awake && (isNoticeDue || _heartbeatElapsedTicks >= HeartbeatTicks))
        {
            // A heartbeat carries the commit index and is batched with the heartbeats of other groups. A heartbeat sent as a commit notice replaces the next
            // regular one.
            _owesCommitNotice = false;
            BroadcastHeartbeat();
            OfferLeadershipToPreferred(_heartbeatElapsedTicks);
            _heartbeatElapsedTicks = 0;
        }
        else if (_hibernation == HibernationPhase.Draining && _heartbeatElapsedTicks >= HeartbeatTicks)
        {
            _heartbeatElapsedTicks = 0;
            BroadcastHibernate();
        }

        TickHibernation();
    }

    private void CheckQuorum()
    {
        // Raft thesis, section 6.2: a leader that does not hear from a majority steps down, so that clients try another replica.
        if (!_tracker.IsQuorumActive(Id))
        {
            BecomeFollower(_term, ReplicaId.None);
        }

        _tracker.ForgetActivity(Id);
    }

    private void BroadcastAppend()
    {
        foreach (var member in _tracker.Members)
        {
            if (member.Id != Id)
            {
                SendAppend(member);
            }
        }
    }

    private void BroadcastHeartbeat()
    {
        foreach (var member in _tracker.Members)
        {
            if (member.Id != Id)
            {
                SendHeartbeat(member);
            }
        }
    }

    private void SendHeartbeat(Progress member)
    {
        // The commit index must not exceed the follower's match index, because the follower's log may diverge after it.
        var commit = member.Match < _log.Commit ? member.Match : _log.Commit;
        Send(new RaftMessage { Type = RaftMessageType.Heartbeat, To = member.Id, Commit = commit, Context = _reads.CurrentRound, SentAt = _now });
        member.SentCommit(commit);
    }

    private void SendAppend(Progress member) => TrySendAppend(member, evenIfEmpty: true);

    /// <summary>Sends the next entries to a member, or a snapshot if they have been compacted.</summary>
    /// <param name="member">A member other than this replica.</param>
    /// <param name="evenIfEmpty">Whether to send an append without entries: it carries the commit index and probes.</param>
    /// <returns>Whether something was sent.</returns>
    private bool TrySendAppend(Progress member, bool evenIfEmpty)
    {
        if (member.IsPaused)
        {
            return false;
        }

        var previous = member.Next.Previous;
        if (_log.TermAt(previous) is not { } previousTerm || member.Next < _log.FirstIndex)
        {
            return TrySendSnapshot(member);
        }

        var entries = member.State != ProgressState.Replicate || !member.IsInflightFull
            ? _log.EntriesFrom(member.Next, _options.MaxAppendBytes)
            : default;
        if (entries.IsEmpty && !evenIfEmpty)
        {
            return false;
        }

        Send(new RaftMessage
        {
            Type = RaftMessageType.Append,
            To = member.Id,
            Index = previous,
            LogTerm = previousTerm,
            Commit = _log.Commit,
            Entries = entries,
            SentAt = _now,
        });
        member.SentAppend(entries.Length, DataBytes(entries.Span), _log.Commit);
        return true;
    }

    private bool TrySendSnapshot(Progress member)
    {
        // Snapshots sent to an unresponsive member would only fill the link. A snapshot that this replica is still installing is not durable here yet.
        if (!member.RecentActive || (_log.InstallingSnapshot ?? _snapshots.Latest) is not { } snapshot)
        {
            return false;
        }

        Invariant.Check(
            snapshot.Metadata.Index >= _log.Prev.Index,
            $"the log was compacted to {_log.Prev} but the newest snapshot is at {snapshot.Metadata.LastEntry} (invariant: snapshot before truncation)");
        member.BecomeSnapshot(snapshot.Metadata.Index);
        Send(new RaftMessage { Type = RaftMessageType.InstallSnapshot, To = member.Id, Snapshot = snapshot, SentAt = _now });
        return true;
    }

    private void HandleFollowerResponse(in RaftMessage response)
    {
        if (_role != RaftRole.Leader || _tracker.Find(response.From) is not { HasForgotten: false } member)
        {
            return;
        }

        if (response is { Type: RaftMessageType.AppendResponse, Reject: true }
            && member.Match > LogIndex.None && response.Index <= member.Match
            && response.SentAt > member.MatchedAt)
        {
            // The member rejected an entry that it had acknowledged before this append was sent. No leader removes such an entry within a term, so the member
            // has lost data. It may also have lost its vote, so resending the entries is not safe.
            member.HasForgotten = true;
            ForgetfulMember = member.Id;
            return;
        }

        member.RecentActive = true;
        ConfirmSend(member, response);
        switch (response.Type)
        {
            case RaftMessageType.AppendResponse when response.Reject:
                HandleRejectedAppend(member, response);
                break;
            case RaftMessageType.AppendResponse:
                member.AwaitsCommits = response.Context != 0;
                HandleAcceptedAppend(member, response.Index);
                break;
            case RaftMessageType.HeartbeatResponse:
                HandleHeartbeatResponse(member, response.Context);
                break;
            case RaftMessageType.HibernateResponse:
                HandleHibernateResponse(member, response);
                break;
            default:
                Invariant.Fail($"message type {response.Type} has no handler");
                break;
        }
    }

    /// <summary>Records the send time, on the leader's clock, of the message that the member responded to. The member's promise started no earlier.</summary>
    private static void ConfirmSend(Progress member, in RaftMessage response)
    {
        // Raft thesis, section 6.4.1. Responses from other terms never reach this point. A Hibernate response ends a promise instead of renewing it.
        if (response.Type is RaftMessageType.AppendResponse or RaftMessageType.HeartbeatResponse
            && response.SentAt > (member.ConfirmedSend ?? MonotonicTime.Zero))
        {
            member.ConfirmedSend = response.SentAt;
        }
    }

    private void HandleRejectedAppend(Progress member, in RaftMessage response)
    {
        var hint = response.RejectHint;
        if (response.LogTerm > Term.None)
        {
            // The leader's log may end that term at an even earlier index.
            (hint, _) = _log.FindConflictByTerm(hint, response.LogTerm);
        }

        if (member.TryBackUp(response.Index, hint))
        {
            if (member.State == ProgressState.Replicate)
            {
                member.BecomeProbe();
            }

            SendAppend(member);
        }
    }

    /// <summary>Schedules a commit notice for the followers, and sends it immediately to those that are waiting for commits.</summary>
    private void OweCommitNotice()
    {
        _owesCommitNotice = true;
        if (_hibernation != HibernationPhase.Awake || _log.Commit != _log.LastIndex)
        {
            // The append in flight, or the next one, carries the commit index.
            return;
        }

        foreach (var member in _tracker.Members)
        {
            if (member.AwaitsCommits && member.Match == _log.Commit && member.CanAdvanceCommitTo(_log.Commit))
            {
                SendHeartbeat(member);
            }
        }
    }

    private void HandleAcceptedAppend(Progress member, LogIndex index)
    {
        var isNews = member.TryAdvanceMatch(index);
        if (isNews)
        {
            member.MatchedAt = _now;
        }

        if (!isNews && !(member.State == ProgressState.Probe && member.Match == index))
        {
            return;
        }

        switch (member.State)
        {
            case ProgressState.Probe:
                member.BecomeReplicate();
                break;
            case ProgressState.Snapshot when member.Match >= _log.Prev.Index:
                // The outcome of the snapshot no longer matters, because the leader's log reaches back to the member's match index.
                member.BecomeProbe();
                member.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                member.FreeInflightTo(index);
                break;
            default:
                break;
        }

        if (TryCommit())
        {
            ReleaseEarlyReads();
            if (_options.DelayCommitNotices && !IsConfigChangeBeingApplied)
            {
                OweCommitNotice();
            }
            else
            {
                BroadcastAppend();
            }
        }
        else if (member.Id != Id && member.CanAdvanceCommitTo(_log.Commit))
        {
            if (_options.DelayCommitNotices)
            {
                OweCommitNotice();
            }
            else
            {
                SendAppend(member);
            }
        }

        if (member.Id != Id)
        {
            while (TrySendAppend(member, evenIfEmpty: false))
            {
                // The window opened: fill it.
            }
        }

        if (member.Id == _transferTarget && member.Match == _log.LastIndex)
        {
            SendTimeoutNow(member.Id);
        }
    }

    private void HandleHeartbeatResponse(Progress member, ulong round)
    {
        member.FlowPaused = false;
        if (member.Match < _log.LastIndex || member.State == ProgressState.Probe)
        {
            SendAppend(member);
        }

        ConfirmReads(member, round);
    }

    private bool TryCommit() => _log.TryCommit(_tracker.CommittedIndex(), _term);

    private static long DataBytes(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in entries)
        {
            bytes += entry.Data.Length;
        }

        return bytes;
    }
}
