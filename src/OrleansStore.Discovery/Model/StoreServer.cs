namespace OrleansStore.Discovery.Model;

/// <summary>A datacenter of the store in the role of a Consul server. No record of the registry describes it.</summary>
/// <param name="Datacenter">The name of the datacenter.</param>
/// <param name="Address">The address of its Consul port; null if it has announced none.</param>
/// <param name="IsReachable">Whether it is this datacenter, or the link to it is up.</param>
internal sealed record StoreServer(string Datacenter, Uri? Address, bool IsReachable);
