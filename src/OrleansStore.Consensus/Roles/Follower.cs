using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Roles;

/// <summary>Handles the appends, heartbeats and snapshots of the leader (Raft sections 5.3 and 7), and its request to take over.</summary>
internal sealed class Follower(
    RaftOptions options,
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    LeaderPreferences preferences,
    ElectionTimer electionTimer,
    VoterPromise promise,
    LeadershipTransfer transfer,
    RoleTransitions transitions,
    Candidate candidate,
    Outbox outbox)
{
    /// <inheritdoc cref="RaftCore.AwaitsCommits"/>
    public bool AwaitsCommits { get; set; }

    public void HandleFromLeader(in RaftMessage message)
    {
        if (self.IsLeader)
        {
            Invariant.Check(
                message.From == self.Id || message.Term != self.Term || message.Term == Term.None,
                $"two leaders in term {self.Term}: {self.Id} and {message.From} (Raft section 5.2)");
            return;
        }

        transitions.Follow(message);
        promise.Extend(clock.Now);
        switch (message.Type)
        {
            case RaftMessageType.Append:
                HandleAppend(message);
                break;
            case RaftMessageType.Heartbeat:
                HandleHeartbeat(message);
                break;
            default:
                HandleSnapshot(message);
                break;
        }
    }

    /// <summary>Campaigns at once, because the leader is transferring leadership to this replica (Raft thesis, section 3.10).</summary>
    public void HandleTimeoutNow()
    {
        if (self.IsFollower && preferences.MayLead)
        {
            candidate.Campaign(isTransfer: true);
        }
        else if (self.IsFollower)
        {
            // The leader rejects proposals until the transfer completes or times out. Cancel the transfer by asking the leader to keep leading.
            transfer.Request(self.Leader);
        }
    }

    /// <inheritdoc cref="RaftCore.SuspectLeader" path="/summary"/>
    public void SuspectLeader()
    {
        if (self.IsFollower && self.IsAwake)
        {
            electionTimer.SkipBaseTimeout();
        }
    }

    /// <inheritdoc cref="RaftCore.ForgetLeader" path="/summary"/>
    public void ForgetLeader()
    {
        // A quorum-check lease is valid only while the followers remember their leader.
        if (self.IsFollower && options.Lease != LeasePolicy.QuorumCheck)
        {
            self.Leader = ReplicaId.None;
        }
    }

    private void HandleAppend(in RaftMessage append)
    {
        var response = new RaftMessage { Type = RaftMessageType.AppendResponse, To = append.From, Context = AwaitsCommits ? 1UL : 0, SentAt = append.SentAt };
        if (append.Index < log.Commit)
        {
            // The append is stale. Report that this log is complete up to the commit index, so that the leader continues from there.
            outbox.Send(response with { Index = log.Commit });
        }
        else if (log.TryAppend(new EntryId(append.LogTerm, append.Index), append.Commit, append.Entries.Span, out var lastNew))
        {
            outbox.Send(response with { Index = lastNew });
        }
        else
        {
            // Report the last index at which the logs may match, so that the leader skips whole terms (the optimization at the end of Raft section 5.3).
            var from = append.Index < log.LastIndex ? append.Index : log.LastIndex;
            var (hint, hintTerm) = log.FindConflictByTerm(from, append.LogTerm);
            outbox.Send(response with { Index = append.Index, Reject = true, RejectHint = hint, LogTerm = hintTerm ?? Term.None });
        }
    }

    private void HandleHeartbeat(in RaftMessage heartbeat)
    {
        if (heartbeat.Commit > log.LastIndex)
        {
            // A leader never sends a commit index beyond the entries acknowledged to it in this term, so this replica has lost entries. CommitTo stops the
            // replica below. Record the cause for the driver.
            outbox.ForgetfulMember = self.Id;
        }

        log.CommitTo(heartbeat.Commit);
        outbox.Send(new RaftMessage { Type = RaftMessageType.HeartbeatResponse, To = heartbeat.From, Context = heartbeat.Context, SentAt = heartbeat.SentAt });
    }

    private void HandleSnapshot(in RaftMessage message)
    {
        var snapshot = message.Snapshot;
        Invariant.Check(snapshot is not null, "a snapshot message without a snapshot");
        var isRestored = TryRestore(snapshot);
        outbox.Send(new RaftMessage
        {
            Type = RaftMessageType.AppendResponse,
            To = message.From,
            Index = isRestored ? log.LastIndex : log.Commit,
            SentAt = message.SentAt,
        });
    }

    /// <returns>Whether the snapshot replaced the log; false if this replica already has everything that the snapshot covers.</returns>
    private bool TryRestore(RaftSnapshot snapshot)
    {
        var metadata = snapshot.Metadata;

        // It does not matter whether the snapshot's configuration includes this replica (Raft thesis, section 4.1: a server accepts entries from a leader
        // regardless of its own configuration). A new member may receive a snapshot taken before it was added. The entry that adds it follows.
        if (metadata.Index <= log.Commit)
        {
            return false;
        }

        if (log.Contains(metadata.LastEntry))
        {
            // Raft section 7: the log already holds the entries that the snapshot covers, so keep the log. The snapshot proves that they are committed.
            log.CommitTo(metadata.Index);
            return false;
        }

        // Passing through the empty configuration discards the progress of all members.
        log.Restore(snapshot);
        tracker.SwitchTo(GroupConfig.Empty, log.LastIndex);
        tracker.SwitchTo(metadata.Config, log.LastIndex);
        return true;
    }
}
