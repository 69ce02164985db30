using System.Collections.Immutable;

namespace OrleansStore.Discovery.Model;

/// <summary>A node, at most one instance, and checks, which are registered at one revision.</summary>
/// <param name="Node">The node. It is created if it does not exist.</param>
internal sealed record Registration(RegistryNode Node)
{
    /// <summary>The instance, which replaces the one with the same id.</summary>
    public ServiceInstance? Instance { get; init; }

    /// <summary>Checks of the node, or of instances that it has. Each replaces the one with the same id.</summary>
    public ImmutableArray<HealthCheck> Checks { get; init; } = [];

    /// <summary>Whether the other checks of <see cref="Instance"/> are deleted. Maintenance mode stays.</summary>
    public bool ReplaceChecks { get; init; }

    /// <summary>Whether TTL checks that exist take the status of this registration, instead of keeping theirs.</summary>
    public bool OverwriteTtlStatus { get; init; }

    /// <summary>Whether an existing node stays as it is.</summary>
    public bool SkipNodeUpdate { get; init; }
}
