using OrleansStore.Consensus.Membership;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>Membership changes (Raft thesis, sections 4.1 to 4.3). A configuration takes effect when its entry is applied.</summary>
public sealed partial class RaftCore
{
    // The last index that may hold an unapplied configuration change.
    // Invariant: on a leader, the log holds no configuration change after this index.
    private LogIndex _pendingConfigIndex;

    private bool IsConfigChangeBeingApplied => _pendingConfigIndex > _log.Applied;

    /// <summary>
    /// Applies a committed configuration change. The driver calls this method for each entry of type <see cref="EntryType.ConfigChange"/> in
    /// <see cref="Ready.CommittedEntries"/>, in order, before it acknowledges them.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="change">The decoded entry.</param>
    /// <returns>The new configuration.</returns>
    /// <exception cref="InvariantViolationException">The change is invalid. Leaders reject invalid changes, so a committed one indicates a bug.</exception>
    public GroupConfig ApplyConfigChange(MonotonicTime now, ConfigChange change)
    {
        Observe(now);
        var error = ConfigChanger.TryApply(_tracker.Config, change, out var next);
        Invariant.Check(error == ConfigChangeError.None, $"a committed configuration change does not fit {_tracker.Config}: {error}");
        SwitchTo(next);
        return next;
    }

    private void SwitchTo(GroupConfig next)
    {
        _tracker.SwitchTo(next, _log.LastIndex);
        if (_role != RaftRole.Leader)
        {
            return;
        }

        if (_tracker.Find(Id) is not { IsLearner: false })
        {
            // Raft thesis, section 4.2.2: the leader that committed its own removal steps down.
            if (_options.StepDownOnRemoval)
            {
                BecomeFollower(_term, ReplicaId.None);
            }

            return;
        }

        // A smaller quorum may commit entries that were waiting for a larger one. Either way, start replicating to new members immediately.
        if (TryCommit())
        {
            ReleaseEarlyReads();
            BroadcastAppend();
        }
        else
        {
            foreach (var member in _tracker.Members)
            {
                if (member.Id != Id)
                {
                    TrySendAppend(member, evenIfEmpty: false);
                }
            }
        }

        if (_transferTarget != ReplicaId.None && !next.IsVoter(_transferTarget))
        {
            _transferTarget = ReplicaId.None;
        }
    }

    private bool IsAcceptable(ConfigChange change, LogIndex pendingConfigIndex)
    {
        // Allow one change at a time: the quorums of configurations that are two changes apart need not overlap (Raft thesis, section 4.1).
        return pendingConfigIndex <= _log.Applied && ConfigChanger.TryApply(_tracker.Config, change, out _) == ConfigChangeError.None;
    }

    /// <summary>
    /// Leaves an auto-leave joint configuration once it is applied. Called after entries are applied, and also on every tick: the proposal is rejected during a
    /// leadership transfer, and in an idle group no later entry would trigger a retry.
    /// </summary>
    private void LeaveJointIfDue()
    {
        if (_role == RaftRole.Leader && _tracker.Config.AutoLeave && _log.Applied >= _pendingConfigIndex)
        {
            AppendProposals([new Entry(Term.None, LogIndex.None, EntryType.ConfigChange, ConfigChange.LeaveJoint.Encode())]);
        }
    }
}
