using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Requests;
using OrleansStore.Buckets.Replicas.Sleep;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Replicas.Raft;

/// <summary>Applies committed entries and received snapshots to the state, and informs the parts of the replica that depend on it.</summary>
internal sealed class EntryApplier(
    RaftCore core, AppliedState applied, UncommittedState uncommitted, ReplicaClock clock, ProposalQueue proposals, BlockedRequests blocked,
    RequestDispatcher requests, LeaderDuties duties, DueTimeKeeper dueTime, SnapshotKeeper snapshots, LogOnlyMembers members, ReplicaSplit split,
    ForwardedWrites forwarded, Prefetcher prefetcher)
{
    private bool _hasNewConfig;

    /// <summary>Returns whether the membership has changed since the last call.</summary>
    public bool TakeConfigChanged()
    {
        var hasChanged = _hasNewConfig;
        _hasNewConfig = false;
        return hasChanged;
    }

    public void Apply(ReadOnlyMemory<Entry> entries)
    {
        uncommitted.Invalidate();
        foreach (ref readonly var entry in entries.Span)
        {
            Apply(entry);
        }

        blocked.OnEntriesApplied();
        core.AcknowledgeApply(clock.Now, entries);
    }

    /// <summary>Installs a snapshot from the leader once the write that restarts the log after it is durable.</summary>
    public void Install(RaftSnapshot snapshot)
    {
        snapshots.Install(snapshot);
        uncommitted.Invalidate();
        blocked.RequestRetry();
        duties.Locks.OnSnapshotInstalled();
        members.OnSnapshotInstalled();
        proposals.AnswerOvertaken();
    }

    private void Apply(in Entry entry)
    {
        Invariant.Check(entry.Index == applied.Index.Next, $"entry {entry.Index} is applied after {applied.Index}");
        var state = applied.State;
        var logOnlyBefore = state.Stateless;
        ApplyResult result = default;
        if (entry.Type == EntryType.ConfigChange)
        {
            core.ApplyConfigChange(clock.Now, ConfigChange.Decode(entry.Data.Span));
            _hasNewConfig = true;
        }
        else if (SplitCommand.IsIn(entry))
        {
            ApplySplit();
        }
        else
        {
            result = prefetcher.Apply(entry);
            dueTime.OnCommandApplied();
            duties.Observe(result.Events.Span);
            if (result.Vote is not null)
            {
                blocked.RequestRetry();
            }
        }

        applied.Advance(entry);
        snapshots.CountApplied(entry.SizeBytes);
        members.CountApplied(entry.SizeBytes);
        if (entry.Type == EntryType.ConfigChange || !ReferenceEquals(logOnlyBefore, state.Stateless))
        {
            members.OnMembersChanged();
            Invariant.Check(
                core.Config.Voters.Count(state.Stateless.Contains) < Math.Min(2, core.Config.Voters.Length),
                $"too many voters of {core.Config} may lack the records");
        }

        if (proposals.TryTakeApplied(entry, out var token, out var request) || forwarded.TryTake(entry, result, out token, out request))
        {
            requests.OnApplied(token, request, result);
        }
    }

    /// <summary>Deadlines start again as under a new leader. The snapshot frees the old tables, and saves a restart from dividing them again.</summary>
    private void ApplySplit()
    {
        split.Apply();
        duties.Tenure.End();
        duties.Locks.OnSnapshotInstalled();
        dueTime.OnCommandApplied();
        blocked.RequestRetry();
        snapshots.RequestAfterSplit();
    }
}
