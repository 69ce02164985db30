namespace OrleansStore.Service.Status;

/// <summary>A requested change to a datacenter of the topology.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Name">The name of the datacenter.</param>
public sealed record DatacenterChange(DatacenterChangeKind Kind, string Name)
{
    /// <summary>The address at which peers reach the datacenter, in the engine's format. Used only when adding.</summary>
    public string? Address { get; init; }

    /// <summary>The datacenter to replace, or null. It is drained in the same step, so that buckets are copied only once. Used only when adding.</summary>
    public string? InsteadOf { get; init; }

    /// <summary>
    /// Its share of the buckets relative to the other weights, when adding or setting. 0 keeps the current weight, or means 1 for a new datacenter.
    /// </summary>
    public int Weight { get; init; }

    /// <summary>Whether to report the resulting moves without changing the topology.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Its region, when adding or setting. Empty means no region. Null keeps the current region, or takes that of the replaced datacenter.</summary>
    public string? Region { get; init; }
}
