using OrleansStore.Placement;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Keeps asking whether each dead silo could be declared lost. A dry run changes nothing, so far more answers are checked than losses occur.</summary>
internal sealed class SimInspector(SimCluster cluster) : SimUser(cluster)
{
    protected override Task WorkAsync() => RepeatAsync(1_500, () => Task.WhenAll(Cluster.Datacenters.Where(IsDeadMember).Select(AskAsync)));

    private bool IsDeadMember(SimDatacenter machine) => !machine.IsUp && Cluster.Placement.Topology is var topology
        && topology.FindSilo(machine.Id) is { State: not SiloState.Lost } silo && topology.SilosIn(silo.Datacenter).Length > 1;

    private async Task AskAsync(SimDatacenter machine)
    {
        var approve = Cluster.Checks.Copies.BeginApproval(machine);
        var reply = await Console.IssueAsync(new ChangeSiloRequest(new SiloChange(machine.Machine.Name, SiloChangeKind.Lost, IsDryRun: true)));
        if (reply.IsDone && IsDeadMember(machine))
        {
            approve("a dry run of the loss");
        }
    }
}
