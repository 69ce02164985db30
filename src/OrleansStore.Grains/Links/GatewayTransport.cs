using System.Collections.Concurrent;
using System.Threading.Channels;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Links;

/// <summary>Byte streams to the other silos through their gateway grains.</summary>
internal sealed class GatewayTransport : IPeerTransport, IRosterTransport, IAddressedTransport
{
    // The limit for incoming streams that the links have not accepted yet (invariant "everything is bounded").
    private const int MaxWaiting = 64;

    private readonly ConcurrentDictionary<DatacenterId, string> _names = new();
    private readonly RemoteGateways _gateways;
    private readonly GatewayStreams _streams;
    private readonly IRandomSource _random;
    private readonly Channel<IPeerConnection> _accepted =
        Channel.CreateBounded<IPeerConnection>(new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.Wait });

    /// <summary>Creates the transport and starts accepting streams.</summary>
    /// <param name="map">The datacenters.</param>
    /// <param name="gateways">The gateways of the other datacenters. They outlive the transport.</param>
    /// <param name="streams">The stream registry that is shared with the gateway grains.</param>
    /// <param name="random">Generates stream ids. Used only on the links' scheduler.</param>
    public GatewayTransport(DatacenterMap map, RemoteGateways gateways, GatewayStreams streams, IRandomSource random)
    {
        Local = map.Local.Name;
        _gateways = gateways;
        _streams = streams;
        _random = random;
        foreach (var peer in map.Peers)
        {
            // The settings need not be changed when another datacenter joins: the topology has its address.
            Learn(new PeerName(peer.Id, peer.Name) { Home = map.HomeOf(peer.Id) }, peer.Address);
            if (gateways.Find(peer.Name, LinkClass.Control) is null)
            {
                throw new StoreException(ErrorCode.BadRequest, $"The store has a datacenter {peer.Name}. Add its gateways to the remotes.");
            }
        }

        streams.Attach(this);
    }

    /// <summary>The name of this silo.</summary>
    public string Local { get; }

    /// <summary>Queues an incoming stream for the links to accept.</summary>
    /// <returns>False if the queue is full or the transport is closed.</returns>
    public bool TryOffer(GatewayStream stream) => _accepted.Writer.TryWrite(stream);

    /// <summary>Returns the gateway of a peer, or null if the datacenter is not a peer.</summary>
    public RemoteGateway? GatewayOf(string datacenter, LinkClass linkClass) => _gateways.Find(datacenter, linkClass);

    /// <inheritdoc/>
    public bool CanLearn => true;

    /// <inheritdoc/>
    public void Learn(PeerName peer, string? address)
    {
        _names[peer.Datacenter] = peer.Name;
        _gateways.Learn(peer.Name, peer.Home, address);
    }

    /// <inheritdoc/>
    public string? AddressOf(PeerName peer) => _gateways.AddressOf(peer.Name);

    /// <inheritdoc/>
    public void Forget(PeerName peer) => _gateways.Remove(peer.Name);

    /// <inheritdoc/>
    public async ValueTask<IPeerConnection> DialAsync(DatacenterId peer, LinkClass linkClass, CancellationToken cancellationToken)
    {
        var gateway = _gateways.Find(_names[peer], linkClass) ?? throw new IOException($"no gateway of {_names[peer]} is known");
        var id = new StreamId(new UInt128(_random.NextUInt64(), _random.NextUInt64()));
        var stream = new GatewayStream(id, Local, gateway, _streams, isForBlocks: linkClass == LinkClass.Blocks);
        _streams.Add(stream);
        try
        {
            await gateway.OpenAsync(stream.Id, Local, linkClass, cancellationToken);
            return stream;
        }
        catch (Exception reason) when (RemoteGateway.IsFailure(reason))
        {
            await stream.DisposeAsync();
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException(reason.Message, reason);
        }
    }

    /// <inheritdoc/>
    public Task<byte[]> RequestRosterAsync(PeerName peer, CancellationToken cancellationToken) =>
        (_gateways.Find(peer.Name, LinkClass.Control) ?? throw new IOException($"no gateway of {peer.Name} is known")).GetRosterAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<IPeerConnection?> AcceptAsync()
    {
        // Not ReadAsync, which throws at the end.
        while (await _accepted.Reader.WaitToReadAsync())
        {
            if (_accepted.Reader.TryRead(out var stream))
            {
                return stream;
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _accepted.Writer.TryComplete();
        _streams.Detach(this);
        return ValueTask.CompletedTask;
    }
}
