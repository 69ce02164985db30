namespace OrleansStore.TestKit.Invariants;

/// <summary>The change history that a replica holds.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Replica">The replica that holds the history.</param>
/// <param name="Compacted">The last compacted revision. The changes start at the next one.</param>
/// <param name="Last">The revision of the replica's state, which must be that of the last change.</param>
/// <param name="Changes">The changes in their order; one revision may have several.</param>
public readonly record struct ChangesSeen(BucketId Bucket, ReplicaId Replica, Revision Compacted, Revision Last, IReadOnlyList<ChangeContent> Changes);
