using OrleansStore.Placement;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Chooses the silo of each datacenter on which the next keyspace is founded. The balancer spreads it afterwards.</summary>
internal static class FounderChoice
{
    public static Func<DatacenterId, ReplicaId> For(Topology topology, BucketSilo local) => datacenter =>
    {
        var members = local.Topology.Members;
        var best = topology.SilosIn(datacenter)
            .GroupBy(silo => (members.Current(silo.Id) != ReplicaId.None, local.IsReachable(silo.Id), silo.IsServing, !members.IsJoining(silo.Id)))
            .MaxBy(static group => group.Key)!.ToList();

        // Equal silos take turns, so that keyspaces with one bucket need no move.
        return members.Current(best[(int)(topology.LastKeyspace.Value % best.Count)].Id);
    };
}
