using System.Collections.Immutable;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Fronts;

/// <summary>The state of a front's keyspace, as one datacenter sees it.</summary>
/// <param name="StoreId">The store.</param>
/// <param name="Bucket">The only bucket of the keyspace.</param>
/// <param name="Members">All datacenters of the store.</param>
internal sealed record FrontStatus(StoreId StoreId, BucketStatus Bucket, ImmutableArray<FrontMember> Members)
{
    /// <summary>The links to the other silos, with the shortages that those report. The peer of each is the datacenter of its silo.</summary>
    public ImmutableArray<LinkStatus> Links { get; init; } = [];
}
