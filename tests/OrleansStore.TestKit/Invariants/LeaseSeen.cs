namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// At <paramref name="Now"/>, a replica may serve reads without a quorum round until <paramref name="Until"/>, unless it gives up the lease earlier.
/// </summary>
/// <remarks>Both times come from one clock that all observations share, not from the replica's own clock.</remarks>
/// <param name="Bucket">The bucket.</param>
/// <param name="Replica">The replica that holds the lease.</param>
/// <param name="Now">The time of the observation.</param>
/// <param name="Until">The end of the lease. It is at or before <paramref name="Now"/> if the replica has no lease.</param>
public readonly record struct LeaseSeen(BucketId Bucket, ReplicaId Replica, TimeSpan Now, TimeSpan Until);
