namespace OrleansStore.Files.Channels;

/// <summary>A process to which this one can open a connection for blocks.</summary>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">The name of a silo of this datacenter, or null for the process that holds the links of another datacenter.</param>
internal readonly record struct Neighbor(DatacenterId Datacenter, string? Silo)
{
    public bool IsSilo => Silo is not null;
}
