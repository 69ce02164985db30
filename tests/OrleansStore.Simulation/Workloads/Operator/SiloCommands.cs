using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>The operator's commands for silos. Whenever the store approves a loss, the data is really destroyed.</summary>
internal sealed class SiloCommands(SimCluster cluster)
{
    private static readonly TimeSpan AdmissionTimeout = TimeSpan.FromSeconds(4);
    private static readonly SiloChangeKind[] Kinds = Enum.GetValues<SiloChangeKind>();

    private int _lastPort = 100;

    private OperatorConsole Console => cluster.Console;

    /// <summary>Issues a random command. It is often, but not always, one that suits the state of the silo.</summary>
    public Task IssueAnyAsync(ImmutableArray<SiloStatus> silos)
    {
        var random = cluster.World.Random;
        var odd = silos.RemoveAll(static each => each is { IsReachable: true, State: "active" });
        var silo = odd.IsEmpty || random.Next(3) == 0 ? silos[random.Next(silos.Length)] : odd[random.Next(odd.Length)];
        var (machine, hasSibling) = (cluster[silo.Id.Value], silos.Count(each => each.Datacenter == silo.Datacenter) > 1);
        return (random.Next(10), silo) switch
        {
            _ when !cluster.Datacenters.Contains(machine) => Task.CompletedTask,
            (0, _) => ChangeAsync(machine, Kinds[random.Next(Kinds.Length)]),
            (1, _) => StartEmptyAsync(machine),
            (2, { IsReachable: true }) => RestartAsync(machine),
            (_, { State: "lost" }) => ChangeAsync(machine, SiloChangeKind.Remove),
            ( < 8, { IsReachable: false }) when hasSibling => ChangeAsync(machine, SiloChangeKind.Lost),
            ( < 7, { State: "draining" }) => ChangeAsync(machine, silo.MovesLeft == 0 ? SiloChangeKind.Remove : SiloChangeKind.Resume),
            ( < 7, { State: "active" }) when hasSibling => ChangeAsync(machine, SiloChangeKind.Drain),
            (9, _) => GrowAsync(),
            _ => AddAsync(machine),
        };
    }

    /// <summary>Registers the next spare machine as a sibling. It is started once the store lists it.</summary>
    public async Task AddAsync(SimDatacenter seed)
    {
        if (cluster.NextSpare is { } spare)
        {
            var registration = new SiloRegistration(seed.Home, spare.Machine.Name, $"127.0.0.1:{spare.Number}");
            var reply = await Console.CallAsync(seed, $"add {registration}", () => seed.Machine.Datacenter!.Silos.RegisterAsync(registration, default));
            cluster.Reached("silo added under faults", reply.IsDone && cluster.IsHostile);
        }
    }

    /// <returns>Whether the change was made.</returns>
    public async Task<bool> ChangeAsync(SimDatacenter machine, SiloChangeKind kind)
    {
        var isLoss = kind == SiloChangeKind.Lost && !machine.IsDestroyed && cluster.Placement.Topology.FindSilo(machine.Id)?.State != SiloState.Lost;
        if (isLoss && !cluster.Losses.TryBeginApproval())
        {
            return false;
        }

        var approve = cluster.Checks.Copies.BeginApproval(machine);
        var reply = await Console.IssueAsync(new ChangeSiloRequest(new SiloChange(machine.Machine.Name, kind)));
        cluster.Reached($"silo {kind}", reply.IsDone);
        cluster.Reached($"silo {kind} refused", kind is SiloChangeKind.Lost or SiloChangeKind.Remove && reply.Error == ErrorCode.Unsafe);
        if (isLoss)
        {
            cluster.Losses.EndApproval();
            if (reply.Error is null or ErrorCode.OutcomeUnknown)
            {
                cluster.Losses.Note(machine);
            }
        }

        if (reply.IsDone && (isLoss || kind == SiloChangeKind.Remove))
        {
            approve($"'{kind}'");
            machine.Destroy();
        }

        return reply.IsDone;
    }

    /// <summary>Starts a silo on an empty disk without approval. If the store admits it, the former disk is destroyed, and otherwise restored.</summary>
    public async Task StartEmptyAsync(SimDatacenter machine)
    {
        // A store of one silo has no member that could refuse it.
        if (!machine.IsUp || cluster.Datacenters.Count == 1 || !cluster.Losses.TryBeginApproval())
        {
            return;
        }

        cluster.Nemesis.Note($"dc{machine.Number} starts empty");
        var approve = cluster.Checks.Copies.BeginApproval(machine);
        machine.Crash(CrashLoss.Nothing);
        var putBack = machine.SetDiskAside();
        machine.Start();
        for (var end = cluster.World.Time + AdmissionTimeout; cluster.World.Time < end && !machine.HoldsStore;)
        {
            await cluster.World.Delay(TimeSpan.FromMilliseconds(20));
        }

        if (machine.HoldsStore)
        {
            approve("the empty start");
            cluster.Losses.Note(machine);
            cluster.Reached("empty folder admitted");
        }
        else
        {
            machine.Crash(CrashLoss.Nothing);
            putBack();
            machine.Start();
            cluster.Reached("former folder put back");
        }

        cluster.Losses.EndApproval();
    }

    /// <summary>Adds a silo to each datacenter, so that their moves overlap.</summary>
    private async Task GrowAsync()
    {
        foreach (var seed in cluster.Datacenters.DistinctBy(static each => each.Home).TakeWhile(_ => cluster.IsHostile))
        {
            await AddAsync(seed);
        }
    }

    /// <summary>Restarts a silo if the store allows it, at a new address if the store has several silos in a datacenter.</summary>
    private async Task RestartAsync(SimDatacenter machine)
    {
        var approve = cluster.Checks.Copies.BeginApproval(machine);
        if (await Console.IssueAsync(new SiloStopAdviceRequest(machine.Machine.Name)) is not { IsDone: true, Result.IsSafe: true } || !machine.IsUp)
        {
            return;
        }

        approve("the stop");
        machine.Crash(CrashLoss.Nothing);
        machine.Start();
        await cluster.World.Delay(TimeSpan.FromSeconds(1));
        if (cluster.Placement.Topology.HasSilos && machine.IsUp)
        {
            var address = $"127.0.0.1:{++_lastPort}";
            var reply = await Console.CallAsync(machine, $"move to {address}", async () =>
            {
                await machine.Machine.Datacenter!.Silos.RecordAddressAsync(address, default);
                return address;
            });
            cluster.Reached("silo at a new address", reply.IsDone);
        }
    }
}
