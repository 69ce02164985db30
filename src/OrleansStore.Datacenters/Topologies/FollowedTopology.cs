using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Holds the current topology of this process and notifies subscribers of changes.</summary>
/// <param name="first">The initial topology.</param>
/// <param name="time">The clock.</param>
internal sealed class FollowedTopology(Topology first, TimeProvider time) : ITopologySource
{
    private readonly Lock _gate = new();
    private readonly Signal _changed = new(time);
    private ImmutableArray<Subscription> _subscriptions = [];

    // The latest topology that all subscribers have received. If one of them throws, the change can therefore be repeated.
    private volatile Topology _adopted = first;

    public Topology Current { get; private set; } = first;

    public IDisposable Subscribe(ITopologyObserver observer)
    {
        ArgumentNullException.ThrowIfNull(observer);
        var subscription = new Subscription(this, observer);
        lock (_gate)
        {
            _subscriptions = _subscriptions.Add(subscription);
        }

        return subscription;
    }

    /// <summary>Adopts a topology that supersedes the current one, and ignores any other (invariant "epochs only rise").</summary>
    public void Change(Topology next)
    {
        lock (_gate)
        {
            if (IsAdopted(next))
            {
                return;
            }

            // Notify under the lock, so that no notification arrives after a subscription is disposed of.
            Current = next;
            foreach (var subscription in _subscriptions)
            {
                subscription.Observer.OnTopologyChanged(next);
            }

            _adopted = next;
        }

        _changed.Set();
    }

    /// <summary>Waits until the buckets and the router of this process use the topology of an epoch, or a later one.</summary>
    public ValueTask WhenAdoptedAsync(Epoch epoch, CancellationToken cancellationToken) =>
        _changed.WaitUntilAsync(() => _adopted.Epoch >= epoch, cancellationToken);

    /// <summary>Waits until they use a topology, or one that supersedes it.</summary>
    public ValueTask WhenAdoptedAsync(Topology topology, CancellationToken cancellationToken) =>
        _changed.WaitUntilAsync(() => IsAdopted(topology), cancellationToken);

    private bool IsAdopted(Topology topology) => !topology.Supersedes(_adopted);

    private void End(Subscription subscription)
    {
        lock (_gate)
        {
            _subscriptions = _subscriptions.Remove(subscription);
        }
    }

    private sealed class Subscription(FollowedTopology source, ITopologyObserver observer) : IDisposable
    {
        public ITopologyObserver Observer => observer;

        public void Dispose() => source.End(this);
    }
}
