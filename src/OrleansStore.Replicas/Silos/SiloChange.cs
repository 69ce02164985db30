namespace OrleansStore.Service.Silos;

/// <summary>An operator's decision about a silo. A dry run checks it and changes nothing.</summary>
internal sealed record SiloChange(string Name, SiloChangeKind Kind, bool IsDryRun = false);
