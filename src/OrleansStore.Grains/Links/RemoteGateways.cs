using System.Collections.Concurrent;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Links;

/// <summary>
/// The gateway clients for the other datacenters. Each class of traffic has its own, so that a heartbeat never waits behind bulk data on a socket. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// The clients live as long as the store in this silo, whether or not it holds the links. A client takes seconds to start, which would delay taking over the
/// links from a dead silo.
/// </remarks>
internal sealed class RemoteGateways : IAsyncDisposable
{
    private static readonly LinkClass[] Classes = [LinkClass.Control, LinkClass.Bulk];

    private readonly ConcurrentDictionary<(string, LinkClass), RemoteGateway> _gateways = new();
    private readonly ConcurrentQueue<Task> _ending = [];
    private readonly Func<string, IReadOnlyList<PeerEndpoint>, LinkClass, RemoteGateway> _connect;

    /// <summary>Begins to connect.</summary>
    /// <param name="datacenters">The other datacenters by name, each with the gateways of its silos.</param>
    /// <param name="connect">Creates the client for a datacenter's cluster. Called once per datacenter and class.</param>
    public RemoteGateways(
        IEnumerable<KeyValuePair<string, IReadOnlyList<PeerEndpoint>>> datacenters,
        Func<string, IReadOnlyList<PeerEndpoint>, LinkClass, RemoteGateway> connect)
    {
        _connect = connect;
        foreach (var (name, endpoints) in datacenters)
        {
            Add(name, endpoints);
        }
    }

    /// <summary>Returns the gateway of a datacenter, or null if the datacenter is not a known peer.</summary>
    public RemoteGateway? Find(string datacenter, LinkClass linkClass) => _gateways.GetValueOrDefault((datacenter, linkClass));

    /// <summary>Starts connecting to a datacenter that has joined the store, unless it is already known. Calls must not overlap.</summary>
    public void Add(string datacenter, IReadOnlyList<PeerEndpoint> endpoints)
    {
        foreach (var linkClass in Classes)
        {
            if (!_gateways.ContainsKey((datacenter, linkClass)))
            {
                var gateway = _connect(datacenter, endpoints, linkClass);
                _gateways[(datacenter, linkClass)] = gateway;
                gateway.Start();
            }
        }
    }

    /// <summary>Ends the connections to a datacenter that has left the store.</summary>
    public void Remove(string datacenter)
    {
        foreach (var linkClass in Classes)
        {
            if (_gateways.TryRemove((datacenter, linkClass), out var gateway))
            {
                _ending.Enqueue(gateway.DisposeAsync().AsTask());
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_ending);
        foreach (var gateway in _gateways.Values)
        {
            await gateway.DisposeAsync();
        }
    }
}
