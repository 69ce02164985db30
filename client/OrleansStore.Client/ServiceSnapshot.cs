namespace OrleansStore.Client;

/// <summary>The instances of a service at one moment.</summary>
/// <param name="Name">The name of the service.</param>
/// <param name="Index">A number that changes whenever the service does.</param>
/// <param name="Instances">All instances, including critical ones. Those of the datacenter that answered come first, then the others by distance.</param>
public sealed record ServiceSnapshot(string Name, ulong Index, IReadOnlyList<ServiceInstanceInfo> Instances);
