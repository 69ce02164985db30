using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Orders the splits of the work keyspace, and doubles each other lasting keyspace once.</summary>
internal sealed class SimSplits(SimCluster cluster) : SimUser(cluster)
{
    protected override async Task WorkAsync()
    {
        var others = Cluster.Placement.Topology.Keyspaces.Select(static each => each.Name).Append(Keyspace.DefaultName)
            .Where(name => name != Cluster.WorkKeyspace && Cluster.PlacementOf(name).BucketCount.Value > 1);
        var doublings = others.Select(name => SplitAsync(name, 2 * Cluster.PlacementOf(name).BucketCount.Value));
        await Task.WhenAll([SplitAsync(Cluster.WorkKeyspace, SimCluster.BucketCount), .. doublings]);
    }

    private async Task SplitAsync(string keyspace, int buckets)
    {
        await World.Delay(World.Milliseconds(15_000));
        while (Cluster.Any() is var through && !await TryAsync(through, store => OrderAsync(through, store), ErrorCode.DiskFull))
        {
            await World.Delay(World.Milliseconds(1_000));
        }

        // Like the HTTP route, it opens the keyspace first, because a silo that has just joined may not know it yet.
        async Task OrderAsync(SimDatacenter through, IStoreService store)
        {
            await store.OpenKeyspaceAsync(keyspace, default);
            await through.Machine.Datacenter!.Splits.SplitAsync(keyspace, buckets, isDryRun: false, default);
        }
    }
}
