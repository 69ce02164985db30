using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The messages about a silo or datacenter that has left the store.</summary>
internal static class RemovalNotice
{
    public static string For(Topology topology, SiloId removed) =>
        $"{topology.TitleOf(removed)} was removed from the store and serves no requests. Use another one. This one can be stopped, and its data deleted.";

    /// <summary>Only a removal proves that no bucket or file needs the folder.</summary>
    public static string ForLost(string silo) =>
        $"{silo} was declared lost; keep its folder until `ostore silo remove {silo}` has succeeded, and then add it again with an empty one and --seed";
}
