using OrleansStore.Placement;
using OrleansStore.Service.Requests;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Orders and cancels the splits of the work keyspace until it has all its buckets, and doubles each other lasting keyspace once.</summary>
internal sealed class SimSplits(SimCluster cluster) : SimUser(cluster)
{
    protected override async Task WorkAsync()
    {
        var others = Cluster.Placement.Topology.Keyspaces.Select(static each => each.Name).Append(Keyspace.DefaultName)
            .Where(name => name != Cluster.WorkKeyspace && !Cluster.PlacementOf(name).HasOneOrder);
        var doublings = others.Select(name => SplitAsync(name, 2 * Cluster.PlacementOf(name).BucketCount.Value));
        await Task.WhenAll([SplitAsync(Cluster.WorkKeyspace, SimCluster.BucketCount), .. doublings]);
        Cluster.Reached("growing keyspace doubled", Cluster.Grows);
    }

    private async Task SplitAsync(string keyspace, int buckets)
    {
        await World.Delay(World.Milliseconds(Cluster.Faults.IsLong ? 15_000 : 8_000));
        while (await Console.IssueAsync(new SplitStatusRequest(keyspace), keyspace) is var status && status.Result?.Buckets != buckets)
        {
            var wanted = Cluster.IsHostile && status.IsDone && Next(3) == 0 ? 2 * status.Result!.Buckets : buckets;
            if (status.IsDone && wanted != status.Result!.WantedBuckets)
            {
                var reply = await Console.IssueAsync(new SplitKeyspaceRequest(keyspace, wanted, isDryRun: false), keyspace);
                Cluster.Reached("doubling cancelled", reply.IsDone && wanted < status.Result.WantedBuckets);
            }

            await World.Delay(World.Milliseconds(2_000));
        }
    }
}
