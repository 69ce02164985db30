namespace OrleansStore.Client;

/// <summary>The details of a change of a datacenter.</summary>
public sealed record TopologyChangeOptions : CallOptions
{
    /// <summary>For one that is added: where the others reach its peer port, as <c>HOST:PORT</c>. Null where their settings say it.</summary>
    public string? Address { get; init; }

    /// <summary>For one that is added: whose place it takes, in policies of keyspaces too. That one may be lost; it is drained in the same step.</summary>
    public string? InsteadOf { get; init; }

    /// <summary>For one that is added or set: its part of the buckets, in proportion to the others' weights; 1 by default.</summary>
    public int? Weight { get; init; }

    /// <summary>For one that is added or set: its region, or an empty text for none. Copies of a bucket go to different regions first.</summary>
    public string? Region { get; init; }

    /// <summary>Whether only to tell what would move.</summary>
    public bool IsDryRun { get; init; }
}
