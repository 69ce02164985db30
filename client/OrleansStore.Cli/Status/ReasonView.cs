namespace OrleansStore.Cli.Status;

/// <summary>A warning, or a reason why a datacenter is not ready for requests.</summary>
/// <param name="Code">A stable code for programs.</param>
/// <param name="Detail">A description for people.</param>
/// <param name="Blocking">Whether the datacenter is not ready because of it.</param>
internal sealed record ReasonView(string Code, string Detail, bool Blocking);
