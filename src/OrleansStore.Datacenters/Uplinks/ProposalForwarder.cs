using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>Has an acceptor of the topology register propose the changes of a silo that is none, one change at a time.</summary>
/// <remarks>The acceptor proposes a topology only as the direct successor of its own, so this is a compare-and-set on the epoch.</remarks>
/// <param name="readTopology">Returns the topology of this silo.</param>
/// <param name="listAcceptors">Returns the reachable acceptors, or none if this silo is one itself.</param>
/// <param name="tryProposeAsync">Sends a topology to an acceptor, and returns whether it is in force there.</param>
/// <param name="onEnded">Is called when the next change may begin.</param>
/// <param name="time">The clock.</param>
internal sealed class ProposalForwarder(
    Func<Topology> readTopology, Func<List<SiloId>> listAcceptors, Func<SiloId, Topology, Task<bool>> tryProposeAsync, Action onEnded, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    // A silo that is no acceptor any more forwards what it receives. Two silos that take each other for one would otherwise multiply their attempts.
    private bool _isForwarding;

    /// <summary>As <see cref="IDatacenterUplink.ChangeTopologyAsync"/>. Returns null if this silo must propose the change itself.</summary>
    public async Task<Topology?> TryChangeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        if (listAcceptors().Count == 0)
        {
            return null;
        }

        if (Interlocked.Exchange(ref _isForwarding, true))
        {
            throw new StoreException(
                ErrorCode.Throttled, "This silo is already making another change to the topology. Try again when it has finished.", isTransient: true);
        }

        try
        {
            return await ForwardAsync(apply, cancellationToken);
        }
        finally
        {
            Volatile.Write(ref _isForwarding, false);
            onEnded();
        }
    }

    private async Task<Topology?> ForwardAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken)
    {
        for (var attempt = 0; listAcceptors() is [_, ..] acceptors; attempt++)
        {
            // A change that is already in effect is sent too, because it is complete only once a majority has stored it.
            var present = readTopology();
            var next = apply(present);
            var isInForce = await tryProposeAsync(acceptors[attempt % acceptors.Count], next);
            if (isInForce && ReferenceEquals(next, present) && ReferenceEquals(present, readTopology()))
            {
                return present;
            }

            await Task.Delay(RetryDelay, time, cancellationToken);
        }

        return null;
    }
}
