using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>A requested topology change that is waiting for agreement.</summary>
/// <param name="apply">
/// Returns the successor of a topology, or the same instance if it already satisfies the request. It may be called again with a later topology, and throws a
/// <see cref="StoreException"/> if the request cannot be satisfied.
/// </param>
internal sealed class TopologyChange(Func<Topology, Topology> apply)
{
    private readonly TaskCompletionSource<Topology> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the resulting topology once it is durable on a majority of the datacenters that choose the next one.</summary>
    public Task<Topology> Done => _done.Task;

    public Topology Apply(Topology topology) => apply(topology);

    public void Complete(Topology topology) => _done.TrySetResult(topology);

    public void Cancel(CancellationToken token) => _done.TrySetCanceled(token);

    public void Refuse(StoreException reason) => _done.TrySetException(reason);
}
