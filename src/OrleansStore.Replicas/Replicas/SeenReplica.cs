using OrleansStore.Service.Status;

namespace OrleansStore.Service.Replicas;

/// <summary>The status of a bucket's replica, as one process of the datacenter sees it.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="IsHere">Whether this process may host it now. If not, the other values are the last ones seen here.</param>
/// <param name="IsSettled">Whether it votes in its group and its predecessor no longer does; see <see cref="BucketSilo.VotesEverywhere"/>.</param>
/// <param name="Status">The status of the replica.</param>
public readonly record struct SeenReplica(BucketId Bucket, bool IsHere, bool IsSettled, LocalReplicaStatus Status)
{
    /// <summary>As <see cref="Availability.ReplicaPosition.Voters"/>.</summary>
    public ulong Voters { get; init; }

    /// <summary>The end of the log in memory, which includes the entries that are still being written; none if the replica is not loaded.</summary>
    internal LogIndex LastInMemory { get; init; }
}
