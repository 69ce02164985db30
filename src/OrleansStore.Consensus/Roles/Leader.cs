using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Roles;

/// <summary>Handles a leader's ticks, the responses of its followers, and the driver's reports about them. Decides when the leader steps down.</summary>
internal sealed class Leader(
    RaftOptions options,
    ReplicaState self,
    ProgressTracker tracker,
    ElectionTimer electionTimer,
    HeartbeatSender heartbeats,
    Replicator replicator,
    LinearizableReads reads,
    Proposer proposer,
    LeadershipTransfer transfer,
    PreferredLeaderPolicy preferredLeader,
    RoleTransitions transitions,
    Hibernator hibernator,
    Outbox outbox)
{
    public void Tick()
    {
        electionTimer.Advance(1);
        heartbeats.Advance(1);
        if (electionTimer.HasBaseTimeoutElapsed)
        {
            electionTimer.Restart();
            if (options.CheckQuorum)
            {
                CheckQuorum();
            }

            // Raft thesis, section 3.10: abort a transfer that has not completed within an election timeout.
            transfer.Abort();
        }

        if (!self.IsLeader)
        {
            return;
        }

        replicator.CommitAfterReadLeases();
        transfer.StartPostponed();
        proposer.LeaveJointIfDue();
        if (self.Hibernation == HibernationPhase.Draining)
        {
            hibernator.TickHandshake();
        }
        else if (heartbeats.IsDue)
        {
            heartbeats.Broadcast();
            preferredLeader.TransferIfDue(heartbeats.ElapsedTicks);
            heartbeats.Reset();
        }
    }

    public void HandleResponse(in RaftMessage response)
    {
        if (!self.IsLeader || tracker.Find(response.From) is not { HasForgotten: false } member)
        {
            return;
        }

        if (ProvesDataLoss(member, response))
        {
            // The member may also have lost its vote, so resending the entries is not safe.
            member.HasForgotten = true;
            outbox.ForgetfulMember = member.Id;
            return;
        }

        member.RecentActive = true;
        RecordPromise(member, response);
        switch (response.Type)
        {
            case RaftMessageType.AppendResponse when response.Reject:
                replicator.HandleRejectedAppend(member, response);
                break;
            case RaftMessageType.AppendResponse:
                member.AwaitsCommits = response.Context != 0;
                replicator.HandleAcceptedAppend(member, response.Index);
                break;
            case RaftMessageType.HeartbeatResponse:
                replicator.Resume(member);
                reads.Confirm(member, response.Context);
                break;
            case RaftMessageType.HibernateResponse:
                hibernator.HandleResponse(member, response);
                break;
            default:
                Invariant.Fail($"message type {response.Type} has no handler");
                break;
        }
    }

    /// <summary>Adapts to the configuration that was just applied (Raft thesis, sections 4.1 to 4.3). Has no effect in other roles.</summary>
    public void HandleNewConfig()
    {
        if (!self.IsLeader)
        {
            return;
        }

        if (tracker.Find(self.Id) is not { IsLearner: false })
        {
            // Raft thesis, section 4.2.2: the leader that committed its own removal steps down.
            if (options.StepDownOnRemoval)
            {
                transitions.StepDown();
            }

            return;
        }

        replicator.HandleNewConfig();

        // The remaining voters may have confirmed a waiting read already, and they do not confirm it again.
        reads.AnswerConfirmed();
        if (transfer.IsInProgress && !tracker.Config.IsVoter(transfer.Target))
        {
            transfer.Abort();
        }
    }

    /// <inheritdoc cref="RaftCore.ReportUnreachable" path="/summary"/>
    public void HandleUnreachable(ReplicaId peer)
    {
        if (!self.IsLeader)
        {
            return;
        }

        if (transfer.Postponed == peer)
        {
            transfer.Postponed = null;
        }

        if (transfer.Target == peer)
        {
            // An unreachable replica cannot take over, and proposals are refused until the transfer ends.
            transfer.Abort();
        }

        if (tracker.Find(peer) is { State: ProgressState.Replicate } member)
        {
            member.BecomeProbe();
        }
    }

    /// <inheritdoc cref="RaftCore.ReportSnapshot" path="/summary"/>
    public void HandleSnapshotResult(ReplicaId peer, bool isDelivered)
    {
        if (!self.IsLeader || tracker.Find(peer) is not { State: ProgressState.Snapshot } member)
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

    /// <summary>
    /// Whether the member rejected an entry that it had acknowledged before this append was sent. No leader removes such an entry within a term.
    /// </summary>
    private static bool ProvesDataLoss(Progress member, in RaftMessage response) =>
        response is { Type: RaftMessageType.AppendResponse, Reject: true }
        && member.Match > LogIndex.None && response.Index <= member.Match && response.SentAt > member.MatchedAt;

    /// <summary>Records the send time, on the leader's clock, of the message that the member responded to. The member's promise started no earlier.</summary>
    private static void RecordPromise(Progress member, in RaftMessage response)
    {
        // Raft thesis, section 6.4.1. Responses from other terms never reach this point. A Hibernate response ends a promise instead of renewing it.
        if (response.Type is RaftMessageType.AppendResponse or RaftMessageType.HeartbeatResponse
            && response.SentAt > (member.ConfirmedSend ?? MonotonicTime.Zero))
        {
            member.ConfirmedSend = response.SentAt;
        }
    }

    /// <summary>Sends heartbeats, and steps down unless a majority answers them soon.</summary>
    /// <remarks>A leader that can send but not receive would otherwise keep its followers from an election for up to two election timeouts.</remarks>
    public void SuspectFollowers()
    {
        tracker.ForgetActivity(self.Id);
        electionTimer.ShortenBaseTimeout();
        heartbeats.Broadcast();
    }

    private void CheckQuorum()
    {
        // Raft thesis, section 6.2: a leader that does not hear from a majority steps down, so that clients try another replica.
        if (!tracker.IsQuorumActive(self.Id))
        {
            transitions.StepDown();
        }

        tracker.ForgetActivity(self.Id);
    }
}
