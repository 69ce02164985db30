using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The datacenters that the store is to have, and how far its buckets have followed.</summary>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Datacenters">The datacenters by ascending number.</param>
/// <param name="SettledBuckets">How many buckets are where this topology wants them, and nowhere else, as far as the datacenter that answers knows.</param>
/// <param name="Buckets">How many there are.</param>
public sealed record TopologyStatus(Epoch Epoch, ImmutableArray<TopologyDatacenter> Datacenters, int SettledBuckets, int Buckets)
{
    /// <summary>How many copies of buckets have to be made on the way to this topology, or would have to be; null where nothing was changed.</summary>
    public int? Copies { get; init; }

    /// <summary>What a datacenter that was added, or lost its data, is started with (<c>--join</c>); null where none was asked for.</summary>
    public string? Join { get; init; }

    /// <inheritdoc cref="Availability.MoveProgress.Remaining"/>
    public TimeSpan? Remaining { get; init; }
}
