using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Reports the status of the store and of one keyspace's buckets, as this datacenter sees them. Safe for concurrent use.</summary>
internal sealed class StatusReporter(RouterEnvironment environment, KeyspaceRoutes routes)
{
    public async ValueTask<StoreStatus> GetStatusAsync()
    {
        var map = routes.Map;
        var find = await environment.Status.FindReplicasAsync();
        var topology = map.Topology;
        var buckets = ImmutableArray.CreateBuilder<BucketStatus>(map.BucketCount.Value);
        foreach (var bucket in map.AllBuckets.Where(bucket => bucket.Keyspace == map.Keyspace && !map.IsNewChild(bucket)))
        {
            buckets.Add(StatusOf(map, bucket, find));
        }

        return new StoreStatus(
            environment.Datacenter,
            environment.Status.StoreId,
            topology.Epoch,
            [.. topology.Datacenters.Select(each => new DatacenterStatus(each.Id, each.Name, (uint)each.Weight))],
            environment.Status.Links(),
            buckets.MoveToImmutable())
        {
            Silo = routes.Silo,
            Silos = [.. topology.Silos.Select(static silo => (silo.Id, silo.Datacenter, silo.Name))],
            Readiness = environment.Status.Readiness,
            Keyspaces = environment.Status.Removal is null
                ? [.. ClosedDefault(topology), .. topology.Keyspaces.Select(each => HealthOf(map, each, find))]
                : [],
        };
    }

    /// <summary>Whether a majority of the voters of each bucket of a keyspace is reachable.</summary>
    public bool ReachesAllBuckets(Keyspace keyspace)
    {
        var map = routes.Map;
        return BucketsOf(map, keyspace).All(bucket => environment.ReachesMajority(map, bucket));
    }

    private static IEnumerable<BucketId> BucketsOf(PlacementMap map, Keyspace keyspace) =>
        Enumerable.Range(0, map.Topology.CountOf(keyspace.Id).Value)
            .Select(number => new BucketId((uint)number) { Keyspace = keyspace.Id }).Where(map.Contains);

    // The buckets and the readiness describe the default keyspace, but they do not show that a restore has closed it.
    private static KeyspaceHealth[] ClosedDefault(Topology topology) =>
        topology.FindRestore(KeyspaceId.Default) is null ? [] : [new KeyspaceHealth(KeyspaceStatus.Of(topology, null), 0, 0, [])];

    private KeyspaceHealth HealthOf(PlacementMap map, Keyspace keyspace, Func<BucketId, LocalReplicaStatus?> find)
    {
        var buckets = BucketsOf(map, keyspace).ToArray();
        return new KeyspaceHealth(
            KeyspaceStatus.Of(map.Topology, keyspace),
            buckets.Count(bucket => find(bucket)?.State == "leader"),
            buckets.Count(bucket => !environment.ReachesMajority(map, bucket)),
            [.. keyspace.Layout.All.SelectMany(datacenter => map.Topology.SilosIn(datacenter))
                .Where(silo => !environment.Client.IsReachable(silo.Id) && (!map.Topology.HasSilos || buckets.Any(bucket => map.IsHeldBy(bucket, silo.Id))))
                .Select(static silo => silo.Name)]);
    }

    private BucketStatus StatusOf(PlacementMap map, BucketId bucket, Func<BucketId, LocalReplicaStatus?> find)
    {
        var replicas = map.DatacentersOf(bucket);
        var names = ImmutableArray.CreateBuilder<string>(replicas.Length);
        foreach (var replica in replicas)
        {
            names.Add(NameOf(map, replica)!);
        }

        // Without a local replica, only the router's leader hint is available.
        var local = find(bucket)
            ?? new LocalReplicaStatus(routes.FindLeader(bucket), Term.None, LogIndex.None, LogIndex.None, "absent");
        var leader = NameOf(map, map.Topology.HomeOf(local.Leader));
        return new BucketStatus(bucket, names[0], leader, local.Term, local.Commit, local.Applied, local.State, names.MoveToImmutable());
    }

    private static string? NameOf(PlacementMap map, DatacenterId id) => map.Topology.Find(id)?.Name;
}
