using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>The operator's commands for datacenters. The machines of a removed one are destroyed.</summary>
internal sealed class DatacenterCommands(SimCluster cluster)
{
    public async Task IssueAnyAsync()
    {
        if (await cluster.Console.IssueAsync(new TopologyRequest()) is not { IsDone: true, Result.Datacenters: var all })
        {
            return;
        }

        var random = cluster.World.Random;
        var datacenter = all.FirstOrDefault(each => each.IsDraining && random.Next(3) > 0) ?? all[random.Next(all.Length)];
        var change = (random.Next(8), datacenter.IsDraining, cluster.NextSpare?.Machine.Name) switch
        {
            (0, _, _) or ( < 6, true, _) => new DatacenterChange(DatacenterChangeKind.Remove, datacenter.Name),
            (_, true, _) => new DatacenterChange(DatacenterChangeKind.Resume, datacenter.Name),
            ( < 4, _, { } spare) => new DatacenterChange(DatacenterChangeKind.Add, spare) { InsteadOf = random.Next(2) == 0 ? datacenter.Name : null },
            ( < 6, _, _) => new DatacenterChange(DatacenterChangeKind.Drain, datacenter.Name),
            _ => new DatacenterChange(DatacenterChangeKind.Set, datacenter.Name) { Weight = 1 + random.Next(4) },
        };

        var isDraining = await ChangeAsync(change, datacenter.Name) && (change.Kind == DatacenterChangeKind.Drain || change.InsteadOf is not null);

        // Like `ostore datacenter remove --wait`, which removes a datacenter at the first moment that the store allows it.
        var removal = isDraining && random.Next(2) == 0 ? new DatacenterChange(DatacenterChangeKind.Remove, datacenter.Name) : null;
        while (removal is not null && cluster.IsHostile && !await ChangeAsync(removal, datacenter.Name))
        {
            await cluster.World.Delay(TimeSpan.FromMilliseconds(300));
        }
    }

    private async Task<bool> ChangeAsync(DatacenterChange change, string subject)
    {
        var machines = cluster.Datacenters.Where(each => each.Home == subject).ToList();
        var approvals = machines.ConvertAll(cluster.Checks.Copies.BeginApproval);
        var reply = await cluster.Console.IssueAsync(new ChangeDatacenterRequest(change));
        cluster.Reached($"datacenter {change.Kind}", reply.IsDone);
        if (reply.IsDone && change.Kind == DatacenterChangeKind.Remove)
        {
            approvals.ForEach(static approve => approve("the removal"));
            machines.ForEach(static machine => machine.Destroy());
        }

        return reply.IsDone;
    }
}
