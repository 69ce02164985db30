using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Limits a leader to one configuration change at a time (Raft thesis, section 4.1). A change takes effect when its entry is applied.</summary>
internal sealed class PendingConfigChange(RaftLog log, ProgressTracker tracker)
{
    /// <summary>The last index that may hold an unapplied configuration change.</summary>
    // Invariant: on a leader, the log holds no configuration change after this index.
    public LogIndex Index { get; set; }

    public bool IsUnapplied => Index > log.Applied;

    /// <summary>Whether a change is unapplied, or the group is between the two steps of a joint change.</summary>
    public bool IsChangingMembers => tracker.Config.IsJoint || IsUnapplied;

    /// <summary>Whether a change may follow the one at <paramref name="previous"/>.</summary>
    /// <remarks>The previous change must be applied, because the quorums of configurations that are two changes apart need not overlap.</remarks>
    public bool Allows(ConfigChange change, LogIndex previous) =>
        previous <= log.Applied && ConfigChanger.TryApply(tracker.Config, change, out _) == ConfigChangeError.None;
}
