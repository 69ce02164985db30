using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Adds, empties and removes the silos and datacenters of a fleet. Each step throws <see cref="TimeoutException"/> if it takes too long.</summary>
internal sealed class TopologyChanges(SiloFleet fleet, SiloAdmin admin, int silosPerDatacenter, SplitMix64 random)
{
    /// <summary>Adds the further silos of new datacenters, and waits until they have their replicas.</summary>
    public async Task GrowAsync(IEnumerable<int> datacenters, CancellationToken cancellationToken)
    {
        await SettleAsync(cancellationToken).ConfigureAwait(false);
        foreach (var datacenter in datacenters.SelectMany(each => Enumerable.Repeat(each, silosPerDatacenter - 1)))
        {
            fleet.UseSeeds(fleet.Create(datacenter));
        }

        await SettleAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Starts the silos and waits for them, if a datacenter has several. The run itself sees only one of each.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        if (silosPerDatacenter > 1)
        {
            await fleet.StartAllAsync().ConfigureAwait(false);
            await admin.AwaitSettledAsync(fleet.Urls, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task StrikeSiloAsync(FaultKind kind, int site, CancellationToken cancellationToken)
    {
        // A schedule may only add or only remove. The opposite change then comes first, so that the number of silos stays bounded.
        if (kind == FaultKind.AddSilo && fleet.At(site).Count > silosPerDatacenter)
        {
            await RemoveSiloAsync(fleet.At(site)[0], cancellationToken).ConfigureAwait(false);
        }

        if (kind == FaultKind.AddSilo || fleet.At(site).Count == 1)
        {
            fleet.UseSeeds(fleet.Create(fleet.At(site)[0].Datacenter));
            await SettleAsync(cancellationToken).ConfigureAwait(false);
        }

        var silos = fleet.At(site);
        if (kind == FaultKind.RemoveSilo)
        {
            await RemoveSiloAsync(silos[0], cancellationToken).ConfigureAwait(false);
        }
        else if (kind != FaultKind.AddSilo)
        {
            var victim = silos[random.Next(silos.Count)];
            await admin.AwaitOkToStopAsync(victim.Name, cancellationToken).ConfigureAwait(false);
            await victim.Process!.KillAsync().ConfigureAwait(false);
            fleet.LeadAwayFrom(victim);
            if (kind == FaultKind.WipeSilo)
            {
                Directory.Delete(victim.Folder, recursive: true);
                fleet.UseSeeds(victim);
            }
        }
    }

    /// <summary>Grows the store to five datacenters and removes two. Then adds another before it removes the last original one.</summary>
    public async Task RelocateAsync(CancellationToken cancellationToken)
    {
        await AddDatacenterAsync(0, cancellationToken).ConfigureAwait(false);
        await AddDatacenterAsync(1, cancellationToken).ConfigureAwait(false);
        await RemoveDatacenterAsync(0, cancellationToken).ConfigureAwait(false);
        await RemoveDatacenterAsync(1, cancellationToken).ConfigureAwait(false);
        await AddDatacenterAsync(2, cancellationToken).ConfigureAwait(false);
        await RemoveDatacenterAsync(2, cancellationToken).ConfigureAwait(false);
    }

    private async Task RemoveSiloAsync(LocalSilo silo, CancellationToken cancellationToken)
    {
        fleet.LeadAwayFrom(silo);
        await admin.RemoveAsync(silo.Name, cancellationToken).ConfigureAwait(false);
        await fleet.DeleteAsync(silo).ConfigureAwait(false);
    }

    private async Task AddDatacenterAsync(int site, CancellationToken cancellationToken)
    {
        var founder = fleet.Create(fleet.At(site)[0].Datacenter + OwnCluster.Size);
        var added = await admin.ChangeTopologyAsync(
            $"{founder.Name} could not be added",
            store => store.AddDatacenterAsync(founder.Name, new() { Address = $"{founder.PublicGateway}" }, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        fleet.UseRemotes(founder, "--join", added.Join!);
        await fleet.StartAllAsync().ConfigureAwait(false);
        await admin.AwaitMovesAsync($"{founder.Name} was added", added, cancellationToken).ConfigureAwait(false);
        await GrowAsync([founder.Datacenter], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Drains a datacenter, redirects its clients to its successor, stops it, and removes it from the store while it is down.</summary>
    private async Task RemoveDatacenterAsync(int site, CancellationToken cancellationToken)
    {
        var name = fleet.At(site)[0].DatacenterName;
        var drained = await admin.ChangeTopologyAsync(
            $"{name} could not be drained", store => store.DrainDatacenterAsync(name, null, cancellationToken), cancellationToken).ConfigureAwait(false);
        await admin.AwaitMovesAsync($"{name} was drained", drained, cancellationToken).ConfigureAwait(false);
        foreach (var silo in fleet.At(site))
        {
            fleet.LeadAwayFrom(silo);
            await fleet.EndAsync(silo).ConfigureAwait(false);
            await fleet.DeleteAsync(silo).ConfigureAwait(false);
        }

        await admin.ChangeTopologyAsync(
            $"{name} could not be removed", store => store.RemoveDatacenterAsync(name, null, cancellationToken), cancellationToken).ConfigureAwait(false);
    }
}
