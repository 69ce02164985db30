using OrleansStore.Placement;

namespace OrleansStore.Service.Pipeline;

/// <summary>The placement facts with which a front groups requests, or directs a client to a leader.</summary>
/// <param name="BucketCount">The number of buckets of the keyspace, without those of an open doubling.</param>
/// <param name="Local">This silo.</param>
/// <param name="Leader">The last known leader of the bucket; <see cref="DatacenterId.None"/> if there is none.</param>
internal readonly record struct RouteHint(int BucketCount, DatacenterId Local, DatacenterId Leader)
{
    /// <summary>The router's view of the keyspace; null for a single bucket.</summary>
    public PlacementMap? Map { get; init; }

    /// <summary>The other silos that are certainly not distant.</summary>
    public IReadOnlyList<SiloId> Near { get; init; } = [];

    /// <summary>The number of buckets that the keyspace was created with.</summary>
    public int FoundingCount => Map?.FoundingCount.Value ?? BucketCount;

    public BucketId BucketOf(StoreKey key) => Map?.BucketOf(key.Namespace, key.Bytes.Span) ?? default;

    /// <summary>Returns the top hash bits by which clients find a bucket among <see cref="BucketCount"/>. After a split, they differ from its number.</summary>
    public uint PositionOf(BucketId bucket) => Map?.RangeOf(bucket) is { } range ? range.Position >> (range.Bits - Map.BucketCount.Log2) : bucket.Number;
}
