using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Members;

/// <summary>Makes this replica log-only if it is the witness, or if its bucket has moved away.</summary>
/// <remarks>It drops its records but keeps its term, its vote and the tail of its log, so it votes as safely as any other replica.</remarks>
internal sealed class RecordDropper(
    RaftCore core, AppliedState applied, UncommittedState uncommitted, ReplicaConditions conditions, SnapshotKeeper snapshots, LogOnlyMembers members)
{
    /// <summary>Call this only while no request is pending.</summary>
    public void DropIfDue()
    {
        if (core.Role == RaftRole.Leader || snapshots.IsTaking || snapshots.IsReceiving)
        {
            return;
        }

        // Entries after LeftUpTo may come from a leader that has added this replica again.
        if (applied.Index <= conditions.LeftUpTo && applied.VacatedAt != applied.Index && applied.State.FeatureLevel >= FeatureLevels.Coordination)
        {
            Drop(hasMovedAway: true);
            snapshots.CompactAgain();
        }

        // Wait until the local log reaches back to the index that the other voters hold. Until then, one of them may need a snapshot from this replica.
        if (applied.IsWitness && !applied.State.IsHollow && core.FirstIndex <= applied.State.Stateless.Held.Next)
        {
            Drop(hasMovedAway: false);
        }
    }

    private void Drop(bool hasMovedAway)
    {
        applied.DropRecords(hasMovedAway);
        uncommitted.Invalidate();
        snapshots.RequestLogOnly();
        members.OnMembersChanged();
    }
}
