using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Reports the status of the store.</content>
internal sealed partial class KeyspaceRouter
{
    public async ValueTask<StoreStatus> GetStatusAsync()
    {
        var map = _map;
        var find = await _status.FindReplicasAsync();
        var topology = map.Topology;
        var buckets = ImmutableArray.CreateBuilder<BucketStatus>(map.BucketCount.Value);
        foreach (var bucket in map.AllBuckets.Where(bucket => bucket.Keyspace == map.Keyspace))
        {
            buckets.Add(StatusOf(map, bucket, find));
        }

        return new StoreStatus(
            Datacenter,
            _status.StoreId,
            topology.Epoch,
            [.. topology.Datacenters.Select(each => new DatacenterStatus(each.Id, each.Name, (uint)each.Weight))],
            _status.Links(),
            buckets.MoveToImmutable())
        {
            Readiness = _status.Readiness,
            Keyspaces = _status.Removal is null ? [.. topology.Keyspaces.Select(keyspace => HealthOf(map, keyspace, find))] : [],
        };
    }

    private KeyspaceHealth HealthOf(PlacementMap map, Keyspace keyspace, Func<BucketId, LocalReplicaStatus?> find)
    {
        var buckets = Enumerable.Range(0, keyspace.BucketCount.Value).Select(number => new BucketId((uint)number) { Keyspace = keyspace.Id })
            .Where(map.Contains).ToArray();
        return new KeyspaceHealth(
            KeyspaceStatus.Of(map.Topology, keyspace),
            buckets.Count(bucket => find(bucket)?.State == "leader"),
            buckets.Count(bucket => !ReachesMajority(map, bucket)),
            [.. keyspace.Layout.All.Where(datacenter => !_client.IsReachable(datacenter)).Select(datacenter => NameOf(map, datacenter)).OfType<string>()]);
    }

    private bool ReachesMajority(PlacementMap map, BucketId bucket)
    {
        var voters = map.DatacentersOf(bucket);
        var reached = 0;
        foreach (var voter in voters)
        {
            reached += _client.IsReachable(voter) ? 1 : 0;
        }

        return reached > voters.Length / 2;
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
            ?? new LocalReplicaStatus(_hints.Find(bucket), Term.None, LogIndex.None, LogIndex.None, "absent");
        return new BucketStatus(bucket, names[0], NameOf(map, local.Leader), local.Term, local.Commit, local.Applied, local.State, names.MoveToImmutable());
    }

    private static string? NameOf(PlacementMap map, DatacenterId id) => map.Topology.Find(id)?.Name;
}
