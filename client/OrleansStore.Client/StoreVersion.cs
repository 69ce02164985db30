using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>The releases that run the store, and the feature level of its data.</summary>
/// <param name="Datacenter">The datacenter that answered.</param>
/// <param name="FormatLevel">The feature level of the data, which all datacenters support.</param>
/// <param name="NewestLevel">The highest level that the release of <paramref name="Datacenter"/> knows.</param>
/// <param name="Datacenters">All datacenters, by name.</param>
public sealed record StoreVersion(string Datacenter, int FormatLevel, int NewestLevel, ImmutableArray<DatacenterVersion> Datacenters)
{
    /// <summary>Whether an upgrade is not finalized yet. Until it is, requests that need new features fail with <see cref="ErrorCode.NotUpgraded"/>.</summary>
    public bool IsPending => FormatLevel < NewestLevel;

    /// <summary>Whether the previous release can still open the data.</summary>
    public bool CanGoBack { get; init; }

    /// <summary>When the feature level will be raised automatically; null if it already was, or if not all datacenters are ready.</summary>
    public DateTimeOffset? RisesAt { get; init; }

    /// <summary>A sentence that explains why the feature level cannot be raised now; null if nothing prevents it.</summary>
    public string? WaitsFor { get; init; }
}
