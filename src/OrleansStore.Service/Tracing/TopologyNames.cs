using OrleansStore.Placement;

namespace OrleansStore.Service.Tracing;

/// <summary>Names the datacenters in spans.</summary>
internal static class TopologyNames
{
    /// <summary>Returns the name of a datacenter, or its id if the topology does not have it yet.</summary>
    public static string NameOf(this Topology topology, DatacenterId id) => topology.Find(id)?.Name ?? id.ToString();
}
