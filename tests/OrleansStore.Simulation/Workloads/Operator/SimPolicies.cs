using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Changes the policy of the work keyspace at any moment: which datacenters vote, which only follow, and which is the witness.</summary>
internal sealed class SimPolicies(SimCluster cluster) : SimUser(cluster)
{
    // Some states take a while to develop under one policy.
    private readonly bool _isFixed = !cluster.Faults.IsLong && cluster.World.Random.Next(3) == 0;

    public override void Prepare() => Cluster.Machines.PutKeyspace(Draw());

    protected override Task WorkAsync() => RepeatAsync(2_000 + Next(Cluster.Faults.IsLong ? 10_000 : 5_000), async () =>
    {
        // The store refuses a policy that names a datacenter which has just been drained.
        var spec = Draw();
        if (Cluster.IsHostile && !_isFixed && (await Console.IssueAsync(new PutKeyspaceRequest(spec))).IsDone)
        {
            Cluster.Reached(spec.Policy.Asynchronous is [] ? "policy changed" : "asynchronous datacenter");
        }
    });

    /// <summary>Draws a policy for the work keyspace.</summary>
    public KeyspaceWish Draw()
    {
        // A policy without datacenters leaves the placement to the ring.
        string[] all = Next(6) == 0 ? [] : [.. Cluster.Placement.Topology.Goal.Datacenters.Select(each => $"dc{each.Id.Value}").OrderBy(_ => Next(1000))];
        var voters = Math.Min(all.Length, Cluster.Faults.Uses(SimFeatures.FewVoters) ? 1 + Next(3) : 3);
        var full = voters == 3 && Next(3) > 0 ? 2 : voters;
        return new KeyspaceWish(Cluster.WorkKeyspace)
        {
            Buckets = Cluster.Buckets.IsEmpty ? Cluster.NamedBuckets : null,
            Primary = full == 0 || Next(2) == 0 ? KeyspaceWish.Ring : all[Next(full)],
            Policy = new KeyspacePolicy
            {
                Synchronous = all[..full],
                Witness = full < voters ? all[full] : "",
                Asynchronous = [.. all[voters..].Where(_ => Next(3) > 0)],
                Acknowledge = Next(3) == 0 ? Acknowledgement.AllSynchronous : Acknowledgement.Quorum,

                // Neither ends anything within a run, but replicas that applied them at different entries would differ.
                DefaultTimeToLive = TimeSpan.FromDays(1000 * Next(3)),
                History = TimeSpan.FromHours(Next(3)),
            },
        };
    }
}
