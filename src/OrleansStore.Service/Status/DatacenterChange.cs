namespace OrleansStore.Service.Status;

/// <summary>What is to become of a datacenter.</summary>
/// <param name="Kind">What.</param>
/// <param name="Name">The name of the datacenter.</param>
public sealed record DatacenterChange(DatacenterChangeKind Kind, string Name)
{
    /// <summary>Where its peers reach it, as the engine reads it; only for one that is added.</summary>
    public string? Address { get; init; }

    /// <summary>The datacenter whose place it takes, which is drained in the same step, so that buckets are copied once; only for one that is added. Null: it takes nobody's.</summary>
    public string? InsteadOf { get; init; }

    /// <summary>Its part of the buckets in proportion to the others' weights; for one that is added or set. 0 keeps the present weight, or means 1.</summary>
    public int Weight { get; init; }

    /// <summary>Whether only to tell what would move.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Its region; for one that is added or set. Empty for none; null leaves it as it is, or takes that of the datacenter which it replaces.</summary>
    public string? Region { get; init; }
}
