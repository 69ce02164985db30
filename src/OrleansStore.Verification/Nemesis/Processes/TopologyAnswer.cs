namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>A datacenter's response to a topology request.</summary>
internal sealed record TopologyAnswer
{
    /// <summary>Whether all bucket moves have finished.</summary>
    public bool Done { get; init; }

    public int SettledBuckets { get; init; }

    public int Buckets { get; init; }

    /// <summary>The <c>--join</c> argument for a newly added datacenter.</summary>
    public string? Join { get; init; }

    /// <summary>The error message, or null on success.</summary>
    public string? Detail { get; init; }
}
