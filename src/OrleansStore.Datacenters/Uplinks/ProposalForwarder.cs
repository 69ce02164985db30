using OrleansStore.Datacenters.Identity;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Wire;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>Has an acceptor of the topology register propose the changes of a silo that is none.</summary>
/// <remarks>The acceptor proposes a topology only as the direct successor of its own, so this is a compare-and-set on the epoch.</remarks>
internal sealed class ProposalForwarder(StoreFormation formation, BucketSilo silo)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>As <see cref="IDatacenterUplink.ChangeTopologyAsync"/>. Returns null if this silo must propose the change itself.</summary>
    public async Task<Topology?> TryChangeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        for (var attempt = 0; formation.OtherAcceptors.Where(silo.IsReachable).ToList() is [_, ..] acceptors; attempt++)
        {
            // A change that is already in effect is sent too, because it is complete only once a majority has stored it.
            var present = formation.Topology;
            var next = apply(present);
            var (_, failure) = await silo.SiloCalls.CallAsync(acceptors[attempt % acceptors.Count], SiloTopic.ProposeTopology, next.Encode(), CallTimeout);
            if (failure is null && ReferenceEquals(next, present) && ReferenceEquals(present, formation.Topology))
            {
                return present;
            }

            await Task.Delay(RetryDelay, silo.Time, cancellationToken);
        }

        return null;
    }
}
