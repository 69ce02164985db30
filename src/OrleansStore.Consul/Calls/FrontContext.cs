using OrleansStore.Discovery;
using OrleansStore.Http;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Consul.Calls;

/// <summary>The state that all requests of one front share.</summary>
/// <param name="Facade">The store, the clock, and the limits on requests and their memory.</param>
/// <param name="Keyspace">The keyspace of keys and sessions.</param>
/// <param name="Registry">The nodes, services and checks.</param>
/// <param name="Metrics">The instruments.</param>
/// <param name="Stopping">Ends the waits of blocking queries when the server stops.</param>
internal sealed record FrontContext(FacadeContext Facade, FrontKeyspace Keyspace, ServiceRegistry Registry, ConsulMetrics Metrics, CancellationToken Stopping)
{
    /// <summary>Limits how many woken queries read at once.</summary>
    public SemaphoreSlim Rereads { get; } = new(512);
}
