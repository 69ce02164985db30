namespace OrleansStore.Client;

/// <summary>What a store answers of its datacenters.</summary>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Done">Whether all buckets are where it wants them.</param>
/// <param name="SettledBuckets">How many are.</param>
/// <param name="Buckets">How many there are.</param>
/// <param name="Datacenters">The datacenters.</param>
public sealed record StoreTopology(ulong Epoch, bool Done, int SettledBuckets, int Buckets, IReadOnlyList<TopologyMember> Datacenters)
{
    /// <summary>How many copies of buckets a change takes.</summary>
    public int? Copies { get; init; }

    /// <summary>What a datacenter that was added is started with.</summary>
    public string? Join { get; init; }

    /// <summary>How many seconds the remaining buckets take at the pace of the last minutes; null where that is not known.</summary>
    public long? RemainingSeconds { get; init; }
}
