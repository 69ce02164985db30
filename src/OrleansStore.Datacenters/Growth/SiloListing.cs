using System.Collections.Immutable;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Describes all silos for operators. It runs the balancer's planner, so that it gives the same reasons on every silo.</summary>
internal sealed class SiloListing(BucketSilo local, DatacenterAddresses addresses)
{
    public async Task<ImmutableArray<SiloStatus>> ListAsync(PlacementMap map)
    {
        var loads = await LoadSurvey.AskAsync(local, map.Topology.Silos);
        var (present, copies) = (local.Placement, await local.SurveyCopiesAsync());
        var holdings = present.AllBuckets.Where(bucket => !present.IsNewChild(bucket))
            .SelectMany(bucket => copies.HoldersOf(bucket, local.Topology.LastKnownVoters(bucket)), static (bucket, silo) => (Silo: silo, bucket.Packed))
            .ToLookup(static each => each.Silo, static each => each.Packed);
        return [.. map.Topology.Datacenters.SelectMany(datacenter => Describe(map, datacenter, loads, copies, holdings))];
    }

    private static string StateOf(SiloShare share) => share switch
    {
        { Silo.State: SiloState.Lost } => "lost",
        { Silo.State: SiloState.Draining } => "draining",
        { Silo.IsAbsent: true } => "absent",
        { Load.IsJoining: true } => "joining",
        _ => "active",
    };

    private IEnumerable<SiloStatus> Describe(
        PlacementMap map, Datacenter datacenter, Dictionary<SiloId, SiloLoad> loads, CopyView copies, ILookup<SiloId, ulong> holdings)
    {
        var planner = new SiloPlanner(map, datacenter.Id, loads, local.IsReachable);
        var assigned = planner.Shares.ToDictionary(static share => share, static share => share.Replicas.ToArray());
        var sizes = assigned.Values.SelectMany(static each => each).ToDictionary(static each => each.Bucket.Packed, static each => each.Bytes);
        var moves = planner.Plan();
        foreach (var (share, replicas) in assigned)
        {
            var (silo, reported) = (share.Silo, share.Load?.Replicas ?? []);
            var held = holdings[silo.Id].ToHashSet();
            var arrived = Array.FindAll(
                replicas, each => !each.IsArriving && (held.Contains(each.Bucket.Packed) || map.LearnersOf(each.Bucket).Contains(silo.Id)));
            held.UnionWith(arrived.Select(static each => each.Bucket.Packed));
            var leaving = reported.Select(static each => each.Bucket).Union(held).Except(replicas.Select(static each => each.Bucket.Packed)).Count();
            var planned = silo.IsServing ? moves.Count(move => move.Silo == silo.Id || map.IsHeldBy(move.Bucket, silo.Id)) : arrived.Length;
            yield return new SiloStatus(silo.Id, silo.Name, datacenter.Name, StateOf(share), local.IsReachable(silo.Id))
            {
                Address = addresses.Describe(silo),
                Replicas = held.Count,
                Leaders = reported.Count(static replica => replica.Leads),
                MovesLeft = replicas.Length - arrived.Length + leaving + planned,
                Bytes = held.Sum(sizes.GetValueOrDefault),
                CapacityBytes = share.Load?.CapacityBytes ?? 0,
                FreeBytes = share.Load?.FreeBytes ?? 0,
                ReceivedBytes = share.Load?.ReceivedBytes ?? 0,
                RequestsPerSecond = reported.Sum(static replica => replica.Rate),
                WaitsFor = share.Load is null && copies.Needs(silo.Id)
                    ? "It does not answer, and may hold the last copy of writes. Start it with its data."
                    : share.WaitsFor ?? (planned > 0 && Balancer.WaitsForBackup(local, datacenter.Id) ? "A backup is running." : null),
            };
        }
    }
}
