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
/// links from a dead silo. Only the client for blocks starts on demand, so that a store without files does not pay for it.
/// </remarks>
internal sealed class RemoteGateways : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, IReadOnlyList<PeerEndpoint>> _endpoints = [];
    private readonly Dictionary<(string, LinkClass), RemoteGateway> _gateways = [];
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

    /// <summary>Returns the gateway of a datacenter, which begins to connect if it is new. Returns null if the datacenter is not a known peer.</summary>
    public RemoteGateway? Find(string datacenter, LinkClass linkClass)
    {
        lock (_gate)
        {
            if (!_gateways.TryGetValue((datacenter, linkClass), out var gateway) && _endpoints.TryGetValue(datacenter, out var endpoints))
            {
                _gateways[(datacenter, linkClass)] = gateway = _connect(datacenter, endpoints, linkClass);
                gateway.Start();
            }

            return gateway;
        }
    }

    /// <summary>Starts connecting to a datacenter that has joined the store, unless it is already known.</summary>
    public void Add(string datacenter, IReadOnlyList<PeerEndpoint> endpoints)
    {
        lock (_gate)
        {
            _endpoints.TryAdd(datacenter, endpoints);
            Find(datacenter, LinkClass.Control);
            Find(datacenter, LinkClass.Bulk);
        }
    }

    /// <summary>Ends the connections to a datacenter that has left the store.</summary>
    public void Remove(string datacenter)
    {
        lock (_gate)
        {
            _endpoints.Remove(datacenter);
            foreach (var linkClass in Enum.GetValues<LinkClass>())
            {
                if (_gateways.Remove((datacenter, linkClass), out var gateway))
                {
                    _ending.Enqueue(gateway.DisposeAsync().AsTask());
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _endpoints.Keys.ToList().ForEach(Remove);
        }

        await Task.WhenAll(_ending);
    }
}
