using System.Collections.Concurrent;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Links;

/// <summary>
/// The gateway clients for the other silos. Each class of traffic has its own, so that a heartbeat never waits behind bulk data on a socket. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// The clients live as long as the store in this silo, whether or not it holds the links. A client takes seconds to start, which would delay taking over the
/// links from a dead silo. Only the client for blocks starts on demand, so that a store without files does not pay for it.
/// </remarks>
/// <param name="configured">The gateways in the settings, by name. They take precedence over the topology, because they may lead through a proxy.</param>
/// <param name="connect">Creates a client from the names of a silo and its datacenter, its gateways and the class.</param>
internal sealed class RemoteGateways(
    IDictionary<string, IReadOnlyList<PeerEndpoint>> configured, Func<string, string, IReadOnlyList<PeerEndpoint>, LinkClass, RemoteGateway> connect)
    : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Peer> _peers = configured.ToDictionary(
        static each => each.Key, static each => new Peer(each.Key, each.Value, IsConfigured: true));

    private readonly Dictionary<(string, LinkClass), RemoteGateway> _gateways = [];
    private readonly ConcurrentQueue<Task> _ending = [];

    /// <summary>Reads an address of the topology, which has gateways separated by commas.</summary>
    public static IEnumerable<PeerEndpoint> Parse(string? address)
    {
        foreach (var part in address?.Split(',') ?? [])
        {
            if (PeerEndpoint.TryParse(part, out var endpoint))
            {
                yield return endpoint;
            }
        }
    }

    /// <summary>Returns the gateway of a silo, which begins to connect if it is new. Returns null if the silo is not a known peer.</summary>
    public RemoteGateway? Find(string silo, LinkClass linkClass)
    {
        lock (_gate)
        {
            if (!_gateways.TryGetValue((silo, linkClass), out var gateway) && _peers.TryGetValue(silo, out var peer))
            {
                _gateways[(silo, linkClass)] = gateway = connect(silo, peer.Datacenter, peer.Endpoints, linkClass);
                gateway.Start();
            }

            return gateway;
        }
    }

    /// <summary>Starts connecting to a silo. If its recorded address has changed, its clients are replaced.</summary>
    public void Learn(string silo, string datacenter, string? address)
    {
        lock (_gate)
        {
            var known = _peers.GetValueOrDefault(silo);
            var next = known is { IsConfigured: true } ? known with { Datacenter = datacenter } : new(datacenter, [.. Parse(address)], IsConfigured: false);
            if (next.Endpoints.Count > 0 && (known?.Datacenter != datacenter || known.Recorded != address))
            {
                Replace(silo, next with { Recorded = address });
            }

            Find(silo, LinkClass.Control);
            Find(silo, LinkClass.Bulk);
        }
    }

    /// <summary>Returns the address at which a silo is called.</summary>
    public string? AddressOf(string silo)
    {
        lock (_gate)
        {
            return _peers.TryGetValue(silo, out var peer) ? string.Join(',', peer.Endpoints) : null;
        }
    }

    /// <summary>Whether an address is new for a silo, and the settings do not fix another.</summary>
    public bool CanRedirect(string silo, string address)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(silo) is { IsConfigured: false } peer && !peer.Endpoints.SequenceEqual(Parse(address));
        }
    }

    /// <summary>Calls a silo at another address, until its recorded one changes.</summary>
    public void Redirect(string silo, string address)
    {
        lock (_gate)
        {
            if (_peers.TryGetValue(silo, out var peer))
            {
                Replace(silo, peer with { Endpoints = [.. Parse(address)] });
                Learn(silo, peer.Datacenter, peer.Recorded);
            }
        }
    }

    /// <summary>Ends the connections to a silo that has left the store.</summary>
    public void Remove(string silo)
    {
        lock (_gate)
        {
            _peers.Remove(silo);
            foreach (var linkClass in Enum.GetValues<LinkClass>())
            {
                if (_gateways.Remove((silo, linkClass), out var gateway))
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
            _peers.Keys.ToList().ForEach(Remove);
        }

        await Task.WhenAll(_ending);
    }

    private void Replace(string silo, Peer next)
    {
        if (_peers.TryGetValue(silo, out var known) && (known.Datacenter != next.Datacenter || !known.Endpoints.SequenceEqual(next.Endpoints)))
        {
            Remove(silo);
        }

        _peers[silo] = next;
    }

    private sealed record Peer(string Datacenter, IReadOnlyList<PeerEndpoint> Endpoints, bool IsConfigured, string? Recorded = null);
}
