using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Checks that the store could still change its topology if this silo lost its folder.</summary>
/// <remarks>Without a majority of the acceptors, a change needs every silo. A dead silo could then not even be declared lost.</remarks>
internal static class AcceptorCheck
{
    public static StopAdvice AddTo(StopAdvice advice, BucketSilo silo, IDatacenterUplink uplink)
    {
        var acceptors = uplink.Acceptors;
        var others = uplink.Members.Count(each => each.Datacenter != silo.Local && silo.IsReachable(each.Datacenter) && acceptors.Contains(each.Replica));
        var silent = uplink.Topology.LivingSilos().FirstOrDefault(each => each.Id != silo.Local && !silo.IsReachable(each.Id));
        if (!advice.IsSafe || silent is null || !acceptors.Contains(silo.Topology.LocalReplica) || others > acceptors.Length / 2)
        {
            return advice;
        }

        var text = $"{silent.Name} cannot be reached, and only {others} of the {acceptors.Length} silos that vote on topology changes would be left.";
        return advice with { Obstacles = [new StopObstacle(StopObstacle.Down, silent.Name, 0, text)] };
    }
}
