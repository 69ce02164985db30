namespace OrleansStore.Client;

/// <summary>The release and feature levels of a datacenter.</summary>
/// <param name="Name">The datacenter.</param>
/// <param name="Release">The release that the datacenter runs; null if unknown.</param>
/// <param name="KnownLevel">The highest feature level that its processes support; null if unknown.</param>
/// <param name="DataLevel">The feature level that a release must support to open its data; null if unknown.</param>
public sealed record DatacenterVersion(string Name, string? Release, int? KnownLevel, int? DataLevel);
