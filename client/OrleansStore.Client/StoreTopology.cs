namespace OrleansStore.Client;

/// <summary>The datacenters of a store, and the progress of moving buckets between them.</summary>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Done">Whether all buckets are on their assigned datacenters.</param>
/// <param name="SettledBuckets">The number of buckets that are on their assigned datacenters.</param>
/// <param name="Buckets">The total number of buckets.</param>
/// <param name="Datacenters">The datacenters.</param>
public sealed record StoreTopology(ulong Epoch, bool Done, int SettledBuckets, int Buckets, IReadOnlyList<TopologyMember> Datacenters)
{
    /// <summary>The number of bucket replicas that the change must copy.</summary>
    public int? Copies { get; init; }

    /// <summary>The join text with which an added datacenter is started.</summary>
    public string? Join { get; init; }

    /// <summary>The estimated seconds until the remaining buckets have moved, at the rate of the last minutes; null if unknown.</summary>
    public long? RemainingSeconds { get; init; }
}
