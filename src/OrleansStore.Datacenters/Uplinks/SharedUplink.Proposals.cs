using OrleansStore.Datacenters.Silos;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Uplinks;

/// <content>Topologies that a silo without the links has worked out. The silo that holds them proposes one only if it follows the present one.</content>
internal sealed partial class SharedUplink
{
    private async Task<Topology> ProposeAsync(SiloName holder, Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        // The one known here may be a second old, and refuse what the present one grants. Proposing it changes nothing, and brings the present one.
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
