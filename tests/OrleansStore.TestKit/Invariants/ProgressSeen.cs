namespace OrleansStore.TestKit.Invariants;

/// <summary>The progress of a replica.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Replica">The replica.</param>
/// <param name="Activation">How often the replica has been loaded into memory. Values that are not durable may be lower in a later activation.</param>
/// <param name="Epoch">The epoch of the topology that it works with.</param>
/// <param name="Term">Its term.</param>
/// <param name="Commit">The last entry known to be committed.</param>
/// <param name="Applied">The last entry applied; at most <paramref name="Commit"/>.</param>
/// <param name="Revision">The revision of its state.</param>
public readonly record struct ProgressSeen(
    BucketId Bucket, ReplicaId Replica, long Activation, Epoch Epoch, Term Term, LogIndex Commit, LogIndex Applied, Revision Revision);
