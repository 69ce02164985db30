using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Changes the members of the store at any moment. After the faults it follows the runbook, until no silo is destroyed, lost or full.</summary>
internal sealed class SimOperator(SimCluster cluster) : SimUser(cluster)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(30);

    private readonly SiloCommands _silos = new(cluster);
    private readonly DatacenterCommands _datacenters = new(cluster);

    private Topology Topology => Cluster.Placement.Topology;

    // With three datacenters that advice is a fault, because the topology must be able to change without any one silo.
    private bool NeedsReplacements => Console.IsReplacementAdvised && Cluster.Faults.Datacenters < 3;

    /// <summary>The list of silos and the advice on stopping must be true of a store at rest.</summary>
    public override void Finish()
    {
        var subject = Cluster.Any();
        for (var end = World.Time + ListTimeout; Cluster.Machines.Finish(World.Outside.Start(FindUntruthAsync)) is { } untruth; World.RunFor(Interval))
        {
            Require(World.Time < end, VerifiedProperty.Copies, untruth);
        }

        async Task<string?> FindUntruthAsync() =>
            await Console.IssueAsync(new SiloTopologyRequest()) is not { IsDone: true } list ? "a healthy store does not list its silos"
            : Cluster.Checks.Copies.FindDifference(list.Result) is { } difference ? difference
            : await Console.IssueAsync(new SiloStopAdviceRequest(subject.Machine.Name)) is not { IsDone: true } advice ? "a healthy store gives no advice"
            : advice.Result.IsSafe == Cluster.Checks.Copies.IsNeeded(subject)
                ? $"the advice on stopping dc{subject.Number} is [{string.Join(", ", advice.Result.Obstacles)}]"
            : null;
    }

    protected override async Task WorkAsync()
    {
        await Task.WhenAll(RepeatAsync(2_000, IssueAnyAsync), RepeatAsync(600, () =>
        {
            FollowTopology();
            return Task.CompletedTask;
        }));
        do
        {
            await World.Delay(Interval);
            FollowTopology();
        }
        while (await RepairAsync());
    }

    private async Task IssueAnyAsync()
    {
        if (!Cluster.IsHostile)
        {
            return;
        }

        if (Cluster.Faults.Uses(SimFeatures.Datacenters) && (!Cluster.Faults.Uses(SimFeatures.Silos) || Next(2) == 0))
        {
            await _datacenters.IssueAnyAsync();
        }
        else if (Cluster.Faults.Uses(SimFeatures.Silos))
        {
            if (await Console.IssueAsync(new SiloTopologyRequest()) is { IsDone: true } list)
            {
                await _silos.IssueAnyAsync(list.Result);
            }
        }
        else if (Cluster.Faults.Uses(SimFeatures.Maintenance | SimFeatures.FewVoters) && Next(4) == 0)
        {
            await _silos.StartEmptyAsync(Cluster.Any());
        }
    }

    /// <summary>Starts the machines that the store has added, and retires those that it has removed, also after an unknown outcome.</summary>
    private void FollowTopology()
    {
        Cluster.Reached("silo absent", Topology.Silos.Any(static each => each.IsAbsent));
        foreach (var silo in Topology.Silos.Where(silo => !Cluster.Datacenters.Any(each => each.Id == silo.Id)))
        {
            Cluster.Enlist(Cluster[silo.Id.Value], silo.Id == silo.Datacenter ? null : Topology.HomeNameOf(silo.Id), TopologyText.Write(Topology));
        }

        // Until the faults end, a machine whose removal was not confirmed may be needed to agree on it.
        foreach (var removed in Cluster.Datacenters.Where(each => Topology.FindSilo(each.Id) is null && (each.IsDestroyed || IsStopped)))
        {
            Cluster.Retire(removed);
        }
    }

    /// <summary>Takes one step for each silo that needs the operator. Returns false if there is none.</summary>
    private async Task<bool> RepairAsync()
    {
        var isNeeded = false;
        foreach (var silo in Topology.Silos.OrderBy(each => !Cluster[each.Id.Value].IsDestroyed))
        {
            var machine = Cluster[silo.Id.Value];
            var siblings = Topology.SilosIn(silo.Datacenter).Where(each => each != silo && !Cluster[each.Id.Value].IsDestroyed).ToList();
            var step = silo.State == SiloState.Lost ? RemoveAsync(machine)
                : machine.IsDestroyed ? GiveUpAsync(machine, siblings)
                : AsksForRestart(machine) ? RestartAsync(machine)
                : machine.IsCrowded && !siblings.Exists(each => each.State == SiloState.Active && !Cluster[each.Id.Value].IsCrowded) ? RelieveAsync(machine)
                : null;
            isNeeded |= step is not null;
            await (step ?? Task.CompletedTask);
            if (machine.IsDestroyed && Topology.FindSilo(silo.Id) is { State: not SiloState.Lost } && NeedsReplacements)
            {
                machine.Renew();
            }
        }

        Cluster.Reached("disk full for good", Cluster.Datacenters.Any(static each => each.IsCrowded));
        return isNeeded || Cluster.Datacenters.Count != Topology.Silos.Length;
    }

    private static bool AsksForRestart(SimDatacenter machine) => machine.IsUp
        && machine.Machine.Datacenter!.Store.Readiness.Reasons.Any(static each => each.Text.Contains(PeerLinks.StaleClockAdvice, StringComparison.Ordinal));

    private Task RestartAsync(SimDatacenter machine)
    {
        machine.Crash(CrashLoss.Nothing);
        machine.Start();
        return World.Delay(Interval);
    }

    private async Task RemoveAsync(SimDatacenter lost)
    {
        // If its loss was not confirmed, it still has its disk, and a bucket may need that.
        if (!await _silos.ChangeAsync(lost, SiloChangeKind.Remove) && !lost.IsDestroyed)
        {
            await _silos.ChangeAsync(lost, SiloChangeKind.Resume);
        }
    }

    private async Task GiveUpAsync(SimDatacenter destroyed, List<StoreSilo> siblings)
    {
        if (siblings.Exists(static each => each.State == SiloState.Active))
        {
            await _silos.ChangeAsync(destroyed, SiloChangeKind.Lost);
        }
        else if (siblings.Find(static each => each.State == SiloState.Draining) is { } draining)
        {
            await _silos.ChangeAsync(Cluster[draining.Id.Value], SiloChangeKind.Resume);
        }
        else
        {
            destroyed.Renew();
        }
    }

    private async Task RelieveAsync(SimDatacenter full)
    {
        if (Cluster.NextSpare is null)
        {
            // A silo measures its free space once a second.
            full.Enlarge();
            await World.Delay(TimeSpan.FromSeconds(2));
        }
        else
        {
            await _silos.AddAsync(full);
        }
    }
}
