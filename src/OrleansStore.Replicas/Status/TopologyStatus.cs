using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The target datacenters of the store, and the progress of moving the buckets to them.</summary>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Datacenters">The datacenters by ascending number.</param>
/// <param name="SettledBuckets">The number of buckets that have exactly the replicas of this topology, as far as the responding datacenter knows.</param>
/// <param name="Buckets">The total number of buckets.</param>
public sealed record TopologyStatus(Epoch Epoch, ImmutableArray<TopologyDatacenter> Datacenters, int SettledBuckets, int Buckets)
{
    /// <summary>The number of replicas that must be copied to reach this topology (or would be, in a dry run); null if nothing was changed.</summary>
    public int? Copies { get; init; }

    /// <summary>The <c>--join</c> value for starting a datacenter that was added or lost its data; null if none was requested.</summary>
    public string? Join { get; init; }

    /// <inheritdoc cref="Availability.MoveProgress.Remaining"/>
    public TimeSpan? Remaining { get; init; }
}
