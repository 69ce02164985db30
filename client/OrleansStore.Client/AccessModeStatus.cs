using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>The access mode as one process sees it.</summary>
/// <param name="Datacenter">The datacenter that answered.</param>
/// <param name="Mode">The mode that the process obeys: the stricter of the stored mode and its <c>--access</c>.</param>
/// <param name="StoredMode">The mode that the store has saved for all datacenters.</param>
public sealed record AccessModeStatus(string Datacenter, AccessMode Mode, AccessMode StoredMode)
{
    /// <summary>The datacenters that are not known to have saved the mode yet.</summary>
    public ImmutableArray<string> Pending { get; init; } = [];

    /// <summary>Sentences about what an operator should still change.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];
}
