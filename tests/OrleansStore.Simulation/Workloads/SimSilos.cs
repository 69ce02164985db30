using OrleansStore.Placement;
using OrleansStore.Service.Silos;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Drains and resumes silos, so that replicas keep moving between siblings. The faults also make silos absent.</summary>
internal sealed class SimSilos(SimCluster cluster) : SimUser(cluster)
{
    protected override Task WorkAsync() => RepeatAsync(4_000, async () =>
    {
        var (topology, through) = (Cluster.Placement.Topology, Cluster.Any());
        Cluster.Reached("silo absent", topology.Silos.Any(static each => each.IsAbsent));
        var silo = topology.FindSilo(Cluster.Any().Id)!;
        var change = new SiloChange(silo.Name, silo.State == SiloState.Active ? SiloChangeKind.Drain : SiloChangeKind.Resume);

        // The store refuses to drain the last active silo of a datacenter.
        Cluster.Reached(
            $"silo {change.Kind}",
            Cluster.IsHostile
                && await TryAsync(through, _ => through.Machine.Datacenter!.Silos.ChangeAsync(change, default), ErrorCode.Unsafe, ErrorCode.NotFound));
    });
}
