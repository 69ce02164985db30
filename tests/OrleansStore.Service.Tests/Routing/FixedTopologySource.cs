using OrleansStore.Placement;

namespace OrleansStore.Service.Tests.Routing;

/// <summary>A source whose topology never changes, so that a subscription has nothing to end.</summary>
internal sealed class FixedTopologySource(Topology topology) : ITopologySource
{
    public Topology Current => topology;

    public IDisposable Subscribe(ITopologyObserver observer) => default(CancellationTokenRegistration);
}
