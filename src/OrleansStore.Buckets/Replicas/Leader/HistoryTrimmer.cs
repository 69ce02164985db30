using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Has the leader halve the history, again and again, while a replica is short of memory, and drop it for deletions on a full disk.</summary>
/// <remarks>The history that a bucket has only because of its slots is also halved before it can fill a disk.</remarks>
internal sealed class HistoryTrimmer(RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, ProposalQueue proposals)
{
    // It gives the collector time to report the effect, and still outruns the fastest writer.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private (MonotonicTime At, LogIndex After) _last;

    /// <inheritdoc cref="BucketReplica.AffordableHistoryBytes"/>
    public long AffordableBytes { get; set; } = long.MaxValue;

    // A flush frees the history of a bucket with tables, and loses nothing.
    private bool ExceedsMemory => !applied.State.HasTables && applied.State.HistoryBytes > AffordableBytes
        && HistoryRetention.CanHalve(applied.State.CurrentHistory, applied.State.HistoryBytes, clock.ReadBucketTime());

    private bool ExceedsDisk => applied.State.HasExtraHistory
        && (conditions.HasFullMember || applied.State.HistoryBytes > BucketShare.MaxHistoryBytes(conditions.ReadFreeBytes()));

    public void Tick()
    {
        if (core is { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake } && applied.State.FeatureLevel >= FeatureLevels.Trimming
            && clock.Now - _last.At >= Interval && (applied.Index > _last.After || applied.Index == core.LastEntry.Index) && (ExceedsMemory || ExceedsDisk))
        {
            (_last, conditions.TrimmedForDisk) = ((clock.Now, core.LastEntry.Index), !ExceedsMemory);
            proposals.AddOwn(new TrimHistoryCommand(clock.ReadBucketTime()));
        }
    }

    /// <summary>Call this before the commands of a turn are appended. A leader that is parked between its writes gets hardly any ticks.</summary>
    public void FollowWrites()
    {
        if (proposals.IsAppendDue && applied.State.HasExtraHistory)
        {
            Tick();
        }
    }

    /// <summary>Call this after proposing a deletion while puts are refused for lack of space. Its events would keep the values that it is to free.</summary>
    public void FollowDeletion()
    {
        if (applied.State.FeatureLevel >= FeatureLevels.Hardening && proposals.UnproposedCount > 0)
        {
            proposals.AddOwn(new DropHistoryCommand(clock.ReadBucketTime()));
        }
    }
}
