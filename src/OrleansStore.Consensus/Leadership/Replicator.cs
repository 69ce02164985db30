using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Advances each member's progress from its responses (Raft section 5.3), and commits the entries that a majority holds (5.4.2).</summary>
internal sealed class Replicator(
    RaftOptions options,
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    PendingConfigChange pendingConfig,
    AppendSender appends,
    HeartbeatSender heartbeats,
    ReadLeaseHolders holders,
    CommitOfferer offers,
    LinearizableReads reads,
    LeadershipTransfer transfer)
{
    public void HandleAcceptedAppend(Progress member, LogIndex index)
    {
        if (member.TryAdvanceMatch(index))
        {
            member.MatchedAt = clock.Now;
        }
        else if (member.State != ProgressState.Probe || member.Match != index)
        {
            // The response is stale. Only a probe that confirms the known match index is worth acting on.
            return;
        }

        OpenWindow(member, index);
        if (TryCommit())
        {
            AnnounceCommit();
        }
        else if (member.Id != self.Id && member.CanAdvanceCommitTo(log.Commit))
        {
            AnnounceCommitTo(member);
        }

        if (member.Id != self.Id)
        {
            appends.FillWindow(member);
        }
        else
        {
            offers.OnDurable(member.Match);
        }

        transfer.TryHandOver(member);
    }

    public void HandleRejectedAppend(Progress member, in RaftMessage response)
    {
        var hint = response.RejectHint;
        if (response.LogTerm > Term.None)
        {
            // The leader's log may end that term at an even earlier index.
            (hint, _) = log.FindConflictByTerm(hint, response.LogTerm);
        }

        if (hint < log.Prev.Index && hint > log.CatchUpIndex && response.RejectHint >= response.Index)
        {
            // The logs diverge among stored entries, whose terms are unknown here, so each probe would back up by only one. Probe at the start instead: the
            // member answers an append below its commit index with that index.
            hint = log.CatchUpIndex;
        }

        if (member.TryBackUp(response.Index, hint))
        {
            if (member.State == ProgressState.Replicate)
            {
                member.BecomeProbe();
            }

            appends.Send(member);
        }
    }

    /// <summary>Resumes replication to a member that has answered a heartbeat. This recovers from lost appends.</summary>
    public void Resume(Progress member)
    {
        member.FlowPaused = false;
        if (member.Match < log.LastIndex || member.State == ProgressState.Probe)
        {
            appends.Send(member);
        }
    }

    /// <summary>Starts replicating to new members. A smaller quorum may also commit entries that were waiting for a larger one.</summary>
    public void HandleNewConfig() => appends.Broadcast(evenIfEmpty: TryCommit());

    /// <summary>Commits the entries that have waited only for a member whose read lease has ended.</summary>
    public void CommitAfterReadLeases()
    {
        if (holders.HasGranted && TryCommit())
        {
            AnnounceCommit();
        }
    }

    private void OpenWindow(Progress member, LogIndex acknowledged)
    {
        switch (member.State)
        {
            case ProgressState.Probe:
                member.BecomeReplicate();
                break;
            case ProgressState.Snapshot when member.Match >= log.CatchUpIndex:
                // The outcome of the snapshot no longer matters, because the leader's log reaches back to the member's match index.
                member.BecomeProbe();
                member.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                member.FreeInflightTo(acknowledged);
                break;
            default:
                break;
        }
    }

    private bool TryCommit()
    {
        if (!log.TryCommit(holders.LimitToHeld(tracker.CommittedIndex()), self.Term))
        {
            return false;
        }

        heartbeats.CountCommit();
        reads.ServePostponed();
        return true;
    }

    private void AnnounceCommit()
    {
        // The commit of a configuration change is never delayed, so that all members switch to the new configuration promptly.
        // Nor is a commit for which the reads of a lease holder may be waiting.
        if (options.DelayCommitNotices && !pendingConfig.IsUnapplied && !holders.Any)
        {
            heartbeats.ScheduleCommitNotice();
        }
        else
        {
            appends.Broadcast();
        }
    }

    private void AnnounceCommitTo(Progress member)
    {
        if (options.DelayCommitNotices)
        {
            heartbeats.ScheduleCommitNotice();
        }
        else
        {
            appends.Send(member);
        }
    }
}
