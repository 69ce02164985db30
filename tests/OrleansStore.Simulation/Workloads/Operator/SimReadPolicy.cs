using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Gives the work keyspace local reads. In a third of its runs, it keeps switching them off and on.</summary>
internal sealed class SimReadPolicy(SimCluster cluster) : SimUser(cluster)
{
    public override void Prepare() => Cluster.Machines.PutKeyspace(Wish(ReadPolicy.Local) with { Buckets = Cluster.NamedBuckets });

    protected override Task WorkAsync() => Next(3) == 0 ? RepeatAsync(6_000, SwitchAsync) : Task.CompletedTask;

    private async Task SwitchAsync()
    {
        var wish = Wish(Cluster.Placement.KeyspaceOf(Cluster.Buckets[0]) is { Rules.ReadsLocally: true } ? ReadPolicy.Leader : ReadPolicy.Local);
        Cluster.Reached("read policy switched", Cluster.IsHostile && (await Console.IssueAsync(new PutKeyspaceRequest(wish))).IsDone);
    }

    private KeyspaceWish Wish(ReadPolicy reads) => new(Cluster.WorkKeyspace) { Policy = new KeyspacePolicy { Reads = reads } };
}
