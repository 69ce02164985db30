using System.Collections.Immutable;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Describes all silos for operators. It runs the balancer's planner, so that it gives the same reasons on every silo.</summary>
internal sealed class SiloListing(BucketSilo local, DatacenterAddresses addresses)
{
    public async Task<ImmutableArray<SiloStatus>> ListAsync(PlacementMap map)
    {
        var loads = await LoadSurvey.AskAsync(local, map.Topology.Silos);
        return [.. map.Topology.Datacenters.SelectMany(datacenter => Describe(map, datacenter, loads))];
    }

    private static string StateOf(SiloShare share) => share switch
    {
        { Silo.State: SiloState.Lost } => "lost",
        { Silo.State: SiloState.Draining } => "draining",
        { Silo.IsAbsent: true } => "absent",
        { Load.IsJoining: true } => "joining",
        _ => "active",
    };

    private IEnumerable<SiloStatus> Describe(PlacementMap map, Datacenter datacenter, Dictionary<SiloId, SiloLoad> loads)
    {
        var planner = new SiloPlanner(map, datacenter.Id, loads, local.IsReachable);
        var assigned = planner.Shares.ToDictionary(static share => share, static share => share.Replicas.ToArray());
        var moves = planner.Plan();
        foreach (var (share, replicas) in assigned)
        {
            var (silo, reported) = (share.Silo, share.Load?.Replicas ?? []);
            var held = Array.FindAll(replicas, static replica => !replica.IsArriving);
            var leaving = reported.ExceptBy(replicas.Select(static each => each.Bucket.Packed), static each => each.Bucket).Count();
            var planned = silo.IsServing ? moves.Count(move => move.Silo == silo.Id || map.IsHeldBy(move.Bucket, silo.Id)) : held.Length;
            yield return new SiloStatus(silo.Id, silo.Name, datacenter.Name, StateOf(share), local.IsReachable(silo.Id))
            {
                Address = addresses.Describe(silo),
                Replicas = held.Length,
                Leaders = reported.Count(static replica => replica.Leads),
                MovesLeft = replicas.Length - held.Length + leaving + planned,
                Bytes = held.Sum(static replica => replica.Bytes),
                CapacityBytes = share.Load?.CapacityBytes ?? 0,
                FreeBytes = share.Load?.FreeBytes ?? 0,
                ReceivedBytes = share.Load?.ReceivedBytes ?? 0,
                RequestsPerSecond = reported.Sum(static replica => replica.Rate),
                WaitsFor = share.WaitsFor ?? (planned > 0 && Balancer.WaitsForBackup(local, datacenter.Id) ? "A backup is running." : null),
            };
        }
    }
}
