namespace OrleansStore.TestKit.Invariants;

/// <summary>A replica leads its group.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Term">The term in which it leads.</param>
/// <param name="Leader">The leader.</param>
/// <param name="Activation">
/// Counts, from 1, how often the replica was loaded into memory. A replica that is reloaded and elected again counts as a different leader.
/// </param>
public readonly record struct LeaderSeen(BucketId Bucket, Term Term, ReplicaId Leader, long Activation = 1);
