namespace OrleansStore.Discovery.Model;

/// <summary>An instance that was registered with some IP address, or the node itself if the instance is null.</summary>
internal sealed record AddressOwner(RegistryNode Node, ServiceInstance? Instance);
