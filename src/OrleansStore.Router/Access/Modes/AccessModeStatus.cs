using System.Collections.Immutable;

namespace OrleansStore.Service.Access.Modes;

/// <summary>The access mode, as one process sees it.</summary>
/// <param name="Datacenter">The datacenter of the process.</param>
/// <param name="Mode">The mode that the process obeys: the stricter of its setting and the stored mode.</param>
/// <param name="StoredMode">The mode of the store.</param>
/// <param name="Pending">The datacenters that are not known to have stored that mode.</param>
/// <param name="Warnings">Sentences for the operator.</param>
internal sealed record AccessModeStatus(
    string Datacenter, AccessMode Mode, AccessMode StoredMode, ImmutableArray<string> Pending, ImmutableArray<string> Warnings);
