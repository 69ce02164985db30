using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>A committed split that the driver must carry out before the replica can apply it.</summary>
/// <param name="Source">The state before it.</param>
/// <param name="Work">The division of that state.</param>
/// <param name="Position">The entry of the split and the members. The child's log begins after it.</param>
/// <param name="CreatesChild">False if the replica has lost or dropped records that the child is expected to have. It then gets a snapshot instead.</param>
internal sealed record SplitOrder(BucketState Source, StateSplit Work, SnapshotMetadata Position, bool CreatesChild);
