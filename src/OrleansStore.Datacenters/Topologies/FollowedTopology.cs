using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Holds the current topology of this process and notifies subscribers of changes.</summary>
/// <param name="first">The initial topology.</param>
internal sealed class FollowedTopology(Topology first) : ITopologySource
{
    private readonly Lock _gate = new();
    private ImmutableArray<Subscription> _subscriptions = [];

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

    /// <summary>Adopts a topology with a later epoch and ignores any other (invariant "epochs only rise").</summary>
    public void Change(Topology next)
    {
        lock (_gate)
        {
            if (next.Epoch <= Current.Epoch)
            {
                return;
            }

            // Notify under the lock, so that no notification arrives after a subscription is disposed of.
            Current = next;
            foreach (var subscription in _subscriptions)
            {
                subscription.Observer.OnTopologyChanged(next);
            }
        }
    }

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
