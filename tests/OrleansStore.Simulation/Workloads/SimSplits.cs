using OrleansStore.Placement;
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
        while (Cluster.Any() is var through && !await TryAsync(
            through, _ => through.Machine.Datacenter!.Splits.SplitAsync(keyspace, buckets, isDryRun: false, default), ErrorCode.DiskFull))
        {
            await World.Delay(World.Milliseconds(1_000));
        }
    }
}
