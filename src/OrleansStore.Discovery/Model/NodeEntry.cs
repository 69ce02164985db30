using System.Collections.Immutable;

namespace OrleansStore.Discovery.Model;

/// <summary>A node with its instances, and with its own checks and theirs. Both are ordered by id.</summary>
internal sealed record NodeEntry(RegistryNode Node, ImmutableArray<ServiceInstance> Instances, ImmutableArray<HealthCheck> Checks);
