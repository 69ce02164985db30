namespace OrleansStore.Client;

/// <summary>Options for adding or changing a datacenter.</summary>
public sealed record TopologyChangeOptions : CallOptions
{
    /// <summary>When adding: the address at which the other datacenters reach its peer port, as <c>HOST:PORT</c>. Null if their settings provide it.</summary>
    public string? Address { get; init; }

    /// <summary>When adding: the datacenter to replace, in keyspace policies too. That datacenter may be lost, and it is drained in the same step.</summary>
    public string? InsteadOf { get; init; }

    /// <summary>When adding or setting: the datacenter's share of the buckets, relative to the weights of the others; 1 by default.</summary>
    public int? Weight { get; init; }

    /// <summary>When adding or setting: the region, or an empty string for none. The replicas of a bucket are spread over different regions first.</summary>
    public string? Region { get; init; }

    /// <summary>Whether to only report which buckets would move.</summary>
    public bool IsDryRun { get; init; }
}
