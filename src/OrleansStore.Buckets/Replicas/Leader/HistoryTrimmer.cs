using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Has the leader halve the history, again and again, while a replica is short of memory, and drop it for deletions on a full disk.</summary>
internal sealed class HistoryTrimmer(RaftCore core, AppliedState applied, ReplicaClock clock, ProposalQueue proposals)
{
    // It gives the collector time to report the effect, and still outruns the fastest writer.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private (MonotonicTime At, LogIndex After) _last;

    /// <inheritdoc cref="BucketReplica.AffordableHistoryBytes"/>
    public long AffordableBytes { get; set; } = long.MaxValue;

    public void Tick()
    {
        // A flush frees the history of a bucket with tables, and loses nothing.
        if (!applied.State.HasTables && applied.State.HistoryBytes > AffordableBytes && applied.State.FeatureLevel >= FeatureLevels.Trimming
            && core is { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake } && clock.Now - _last.At >= Interval
            && (applied.Index > _last.After || applied.Index == core.LastEntry.Index)
            && HistoryRetention.CanHalve(applied.State.CurrentHistory, applied.State.HistoryBytes, clock.ReadBucketTime()))
        {
            _last = (clock.Now, core.LastEntry.Index);
            proposals.AddOwn(new TrimHistoryCommand(clock.ReadBucketTime()));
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
