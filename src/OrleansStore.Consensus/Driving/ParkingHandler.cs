using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.Roles;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Driving;

/// <summary>Hands the heartbeats of an idle replica to a <see cref="HeartbeatProxy"/>, and afterwards applies the effects that they would have had.</summary>
internal sealed class ParkingHandler(
    RaftOptions options,
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    ElectionTimer electionTimer,
    VoterPromise promise,
    HeartbeatSender heartbeats,
    PreferredLeaderPolicy preferredLeader,
    Hibernator hibernator,
    TickDispatcher ticks,
    Outbox outbox)
{
    /// <inheritdoc cref="RaftCore.TryPark"/>
    public bool TryPark(HeartbeatProxy proxy)
    {
        if (self.HasLeaderToFollow && self.IsAwake && outbox.IsTermDurable)
        {
            proxy.Follow(self.Id, self.Term, self.Leader, log.Commit, ticks.TicksUntilDue);
        }
        else if (hibernator.IsIdleLeader && !preferredLeader.IsTransferAhead(tracker))
        {
            var untilHeartbeat = heartbeats.IsDue || heartbeats.HasPendingCommitNotice ? 1 : heartbeats.TicksUntilIntervalEnds;
            proxy.LeadIfSupported(self.Id, self.Term, log.Commit, tracker, clock.Now, options.LeaseDuration, untilHeartbeat);
        }

        return clock.IsParked = proxy.IsActive;
    }

    /// <inheritdoc cref="RaftCore.Unpark"/>
    public void Unpark(MonotonicTime now, HeartbeatProxy proxy)
    {
        clock.IsParked = false;
        clock.AdvanceTo(now);
        if (proxy.Answered is var (receivedAt, sentAt))
        {
            // Invariant "lease safety": the leader relies on this promise, and on a delayed hibernation message not releasing it.
            promise.Extend(receivedAt);
            self.RecordLeaderSend(sentAt);
            electionTimer.Restart();
            electionTimer.CancelCampaignRequest();
        }

        proxy.ApplyResponses(tracker);
        if (proxy.TicksUntilLastRound > 0)
        {
            proxy.ApplyRounds(tracker);
            preferredLeader.TransferIfDue(heartbeats.ElapsedTicks + proxy.TicksUntilLastRound);
            electionTimer.Restart();
            heartbeats.Reset();
        }

        proxy.Stop();
    }
}
