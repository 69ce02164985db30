using System.Net;

namespace OrleansStore.Discovery;

/// <summary>The settings of the registry in one datacenter.</summary>
internal sealed record RegistryOptions
{
    /// <summary>The networks that HTTP, TCP and gRPC checks may call. By default there are none, and such checks are refused.</summary>
    public IReadOnlyList<IPNetwork> CheckNetworks { get; init; } = [];
}
