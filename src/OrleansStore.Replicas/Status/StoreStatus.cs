using System.Collections.Immutable;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;

namespace OrleansStore.Service.Status;

/// <summary>The status of the store, as one datacenter sees it.</summary>
/// <param name="Datacenter">The name of the datacenter that answers.</param>
/// <param name="StoreId">The store; <see cref="StoreId.None"/> before it is formed.</param>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Datacenters">The datacenters of the topology.</param>
/// <param name="Links">The links of this datacenter.</param>
/// <param name="Buckets">All buckets, ordered by id. Hibernating buckets show their last known state.</param>
public sealed record StoreStatus(
    string Datacenter,
    StoreId StoreId,
    Epoch Epoch,
    ImmutableArray<DatacenterStatus> Datacenters,
    ImmutableArray<LinkStatus> Links,
    ImmutableArray<BucketStatus> Buckets)
{
    /// <summary>Whether the datacenter should get requests, and why.</summary>
    public Readiness Readiness { get; init; } = Readiness.Ready;

    /// <summary>The keyspaces besides the default one.</summary>
    public ImmutableArray<KeyspaceHealth> Keyspaces { get; init; } = [];

    /// <summary>The silo that answers; null if no datacenter has further silos.</summary>
    internal string? Silo { get; init; }

    /// <summary>The silos of all datacenters, which are the peers of the links.</summary>
    internal ImmutableArray<(SiloId Id, DatacenterId Datacenter, string Name)> Silos { get; init; } = [];
}
