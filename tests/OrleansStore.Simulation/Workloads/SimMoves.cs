using OrleansStore.Placement;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Drains datacenters, takes that back, and changes their weights, so that buckets move.</summary>
internal sealed class SimMoves(SimCluster cluster) : SimUser(cluster)
{
    protected override Task WorkAsync() => RepeatAsync(6_000, async () =>
    {
        var datacenter = Cluster.Placement.Topology.Find(Cluster.Placement.Topology.HomeOf(Cluster.Any().Id))!;
        var change = datacenter.IsDraining ? new DatacenterChange(DatacenterChangeKind.Resume, datacenter.Name)
            : Next(2) == 0 ? new DatacenterChange(DatacenterChangeKind.Drain, datacenter.Name)
            : new DatacenterChange(DatacenterChangeKind.Set, datacenter.Name) { Weight = 1 + Next(4) };

        // The store refuses to drain a datacenter that it needs, or that a policy names.
        if (Cluster.IsHostile
            && await TryAsync(async store => await store.ChangeDatacenterAsync(change, CancellationToken.None), ErrorCode.Unsafe, ErrorCode.BadRequest))
        {
            Cluster.Reached(change.Kind == DatacenterChangeKind.Drain ? "datacenter drained" : "topology changed");
        }
    });
}
