using OrleansStore.Datacenters.Silos;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Uplinks;

/// <content>Topologies computed by a silo that does not hold the links. The holder proposes one only if it succeeds the current topology.</content>
internal sealed partial class SharedUplink
{
    private async Task<Topology> ProposeAsync(SiloName holder, Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        // The local topology may be a second old and refuse a change that the current one allows. Proposing it changes nothing and returns the current one.
        var present = await ExchangeAsync(Topology);
        for (var next = apply(present); !ReferenceEquals(next, present); next = apply(present))
        {
            present = await ExchangeAsync(next);
            if (present.Equals(next))
            {
                break;
            }
        }

        return present;

        async Task<Topology> ExchangeAsync(Topology proposed)
        {
            var agreed = Topology.Decode((await _cluster.ProposeTopologyAsync(holder, proposed.Encode()).AsTask().WaitAsync(cancellationToken)).Span);
            Follow(agreed);
            return agreed;
        }
    }
}
