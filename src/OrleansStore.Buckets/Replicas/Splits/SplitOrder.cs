using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Placement.Hashing;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>Asks the driver to divide the tables of a replica, unless it has done so, and to carry out the split if that is committed.</summary>
/// <remarks>The driver answers each order with <see cref="ReplicaSplit.Complete"/>.</remarks>
/// <param name="Range">The hashes of the bucket before the split.</param>
/// <param name="Tables">The tables, whose pin the driver releases; null if there are none.</param>
/// <param name="Totals">The totals of the state.</param>
/// <param name="History">The events of each half.</param>
/// <param name="Commit">The rest of the work; null if this is only the preparation.</param>
internal sealed record SplitOrder(HashRange Range, TablePin? Tables, StoredTotals Totals, (HistoryShare Kept, HistoryShare Moved) History, SplitCommit? Commit)
{
    /// <summary>The feature level of the state, which decides the format of the new tables.</summary>
    public ushort FeatureLevel { get; init; }
}

/// <summary>The work for a committed split.</summary>
/// <param name="Work">The division of the state before it.</param>
/// <param name="Position">The entry of the split and the members. The child's log begins after it.</param>
/// <param name="CreatesChild">False if the replica has lost or dropped records that the child is expected to have. It then gets a snapshot instead.</param>
internal sealed record SplitCommit(StateSplit Work, SnapshotMetadata Position, bool CreatesChild);
