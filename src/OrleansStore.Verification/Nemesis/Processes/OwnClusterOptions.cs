using OrleansStore.Verification.Nemesis.Links;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>The settings of an <see cref="OwnCluster"/>. Immutable.</summary>
public sealed record OwnClusterOptions
{
    /// <summary>The store's program: a <c>.dll</c>, which is run by <c>dotnet</c>, or an executable.</summary>
    public required string Program { get; init; }

    /// <summary>The data folder. It is created at the start and deleted at the end.</summary>
    public required string Folder { get; init; }

    /// <summary>How many buckets: a power of two. Default 64.</summary>
    public int Buckets { get; init; } = 64;

    /// <summary>The certificates, keys and tokens. Default: none.</summary>
    internal ClusterSecurity Security { get; init; } = ClusterSecurity.None;

    /// <summary>Whether to shorten the time for which servers keep abandoned copies of blocks, if the program has flags for that.</summary>
    internal bool WantsQuickCollection { get; init; }

    /// <summary>The latency and bandwidth of the links between the datacenters.</summary>
    public LinkConditions Links { get; init; } = new();

    /// <summary>
    /// Whether the last datacenter gets a small in-memory disk that can be filled. If mounting is not permitted, it uses the normal folder and
    /// <see cref="IFaultTarget.Omitted"/> reports the reason.
    /// </summary>
    public bool WantsSmallDisk { get; init; }
}
