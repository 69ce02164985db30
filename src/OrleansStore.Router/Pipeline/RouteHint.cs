using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Routing.Sessions;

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

    /// <summary>The number of groups into which a batch of puts is divided. A growing keyspace has one for each slot, so that it takes as many puts.</summary>
    public int GroupCount => Map?.Slots.BucketCount.Value ?? BucketCount;

    /// <summary>That number when the keyspace was created.</summary>
    public int FoundingGroupCount => Map is { Grows: true } ? SplitPlan.Slots : Map?.FoundingCount.Value ?? BucketCount;

    public BucketId GroupOf(StoreKey key) => Map?.Slots.BucketOf(key.Namespace, key.Bytes.Span) ?? default;

    /// <summary>Returns the id under which the group of a key is written.</summary>
    public RequestIdentity IdentityOfGroup(StoreKey key, RequestIdentity batch) => Map is { Grows: true } ? RequestScope.OfSlot(key).Apply(batch) : batch;

    public BucketId BucketOf(StoreKey key) => Map?.BucketOf(key.Namespace, key.Bytes.Span) ?? default;

    /// <summary>Returns the top hash bits by which clients find a bucket among <see cref="BucketCount"/>. After a split, they differ from its number.</summary>
    public uint PositionOf(BucketId bucket) => Map?.RangeOf(bucket) is { } range ? range.Position >> (range.Bits - Map.BucketCount.Log2) : bucket.Number;
}
