using System.Numerics;

namespace OrleansStore.Service.Silos;

/// <summary>A replica in a plan.</summary>
/// <param name="Bucket">Its bucket.</param>
/// <param name="Bytes">The size of its records.</param>
/// <param name="Weight">Its parts of the datacenter's size and load.</param>
/// <param name="IsArriving">Whether it is being copied to its silo.</param>
/// <param name="IsRecent">Whether it has moved within the last hour.</param>
/// <param name="IsStuck">Whether its group has no reachable majority, which a move needs.</param>
internal sealed record PlannedReplica(BucketId Bucket, long Bytes, Vector2 Weight, bool IsArriving, bool IsRecent, bool IsStuck)
{
    /// <summary>An estimate of its size on disk, without compression.</summary>
    public long StoredBytes { get; init; }

    /// <inheritdoc cref="ReplicaLoad.LacksSpace"/>
    public bool LacksSpace { get; init; }
}
