namespace OrleansStore.Service.Status;

/// <summary>The release of a datacenter and the feature level of its data.</summary>
/// <param name="Name">The datacenter.</param>
/// <param name="Release">The version of its program; null if it is unknown, for example because an older release does not report it.</param>
/// <param name="KnownLevel">The highest feature level that its programs support; null while it is unreachable or one of its silos has not reported.</param>
/// <param name="DataLevel">The feature level that a program must support to open its data; null while it is unreachable.</param>
public sealed record DatacenterVersion(string Name, string? Release, ushort? KnownLevel, ushort? DataLevel);
