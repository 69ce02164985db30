using System.Collections.Immutable;

namespace OrleansStore.Discovery.Model;

/// <summary>An instance with its node and all checks that count for it: first those of the node, then its own.</summary>
internal sealed record ServiceEntry(RegistryNode Node, ServiceInstance Instance, ImmutableArray<HealthCheck> Checks)
{
    /// <summary>The worst status of the checks. An instance without checks passes.</summary>
    public CheckStatus Status => Checks.IsEmpty ? CheckStatus.Passing : Checks.Max(static check => check.Status);

    /// <summary>The address of the instance, or else that of its node.</summary>
    public string Address => Instance.Address.Length > 0 ? Instance.Address : Node.Address;
}
