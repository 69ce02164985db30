using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Gives the work keyspace local reads. In a third of its runs, it keeps switching them off and on.</summary>
internal sealed class SimReadPolicy(SimCluster cluster) : SimUser(cluster)
{
    public override void Prepare() => Cluster.Machines.PutKeyspace(Wish(ReadPolicy.Local) with { Buckets = Cluster.FoundingBuckets });

    protected override Task WorkAsync() => Cluster.Faults.Seed % 11 == 2 ? RepeatAsync(6_000, SwitchAsync) : Task.CompletedTask;

    private async Task SwitchAsync()
    {
        var wish = Wish(Cluster.Placement.KeyspaceOf(Cluster.Buckets[0]) is { Rules.ReadsLocally: true } ? ReadPolicy.Leader : ReadPolicy.Local);
        Cluster.Reached("read policy switched", Cluster.IsHostile && await TryAsync(async store => await store.PutKeyspaceAsync(wish, CancellationToken.None)));
    }

    private KeyspaceWish Wish(ReadPolicy reads) => new(Cluster.WorkKeyspace) { Policy = new KeyspacePolicy { Reads = reads } };
}
