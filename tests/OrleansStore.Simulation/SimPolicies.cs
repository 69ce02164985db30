using OrleansStore.Placement;

namespace OrleansStore.Simulation;

/// <summary>
/// Puts the whole work of a run in a keyspace, and changes its policy at any moment: which datacenters vote, which only follow, which is the witness.
/// </summary>
internal sealed class SimPolicies(SimCluster cluster, bool isNarrow)
{
    public const string Name = "work";

    /// <summary>Whether there may be fewer than three voters. Such a keyspace survives no loss of data, so these runs have none.</summary>
    public bool IsNarrow => isNarrow;

    public Topology AddTo(Topology topology) => topology.AddKeyspace(Name, topology.BucketCount, cluster.Founding, layout: DrawLayout(topology));

    public void Change()
    {
        var layout = DrawLayout(cluster.Placement.Topology);
        var primary = layout.IsRing || Next(2) == 0 ? DatacenterId.None : layout.Synchronous[Next(layout.Synchronous.Length)];

        // Neither ends anything within a run, but replicas that applied them at different entries would differ.
        var rules = new KeyspaceRules
        {
            AwaitsAllVoters = Next(3) == 0, DefaultTimeToLive = TimeSpan.FromDays(1000 * Next(3)), HistoryAge = TimeSpan.FromHours(Next(3)),
        };
        if (cluster.ChangeTopology(topology => topology.ChangeKeyspace(Name, primary, layout, rules)))
        {
            cluster.Reached(layout.Asynchronous.IsEmpty ? "policy changed" : "asynchronous datacenter");
        }
    }

    private KeyspaceLayout DrawLayout(Topology topology)
    {
        if (Next(6) == 0)
        {
            return KeyspaceLayout.Ring;
        }

        var all = topology.Goal.Datacenters.Select(static each => each.Id).OrderBy(_ => Next(1000)).ToArray();
        var voters = isNarrow ? 1 + Next(3) : 3;
        var witness = voters == 3 && Next(3) > 0 ? all[2] : DatacenterId.None;
        return new KeyspaceLayout([.. all[..voters].Where(each => each != witness).Order()], [.. all[voters..].Where(_ => Next(3) > 0).Order()], witness);
    }

    private int Next(int below) => cluster.World.Random.Next(below);
}
