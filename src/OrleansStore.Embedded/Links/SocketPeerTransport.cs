using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansStore.Client.Connections;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Embedded.Links;

/// <summary>Opens and accepts TCP connections with Kestrel's socket transport. It uses TLS if credentials are configured.</summary>
/// <remarks>
/// The class uses Kestrel's transport without the Kestrel server. This lets the peer port open before the HTTP port and close after it, and lets a process have
/// several peer ports.
/// </remarks>
public sealed class SocketPeerTransport : IPeerTransport, IAddressedTransport
{
    private readonly IConnectionListener _listener;
    private readonly IReadOnlyDictionary<DatacenterId, PeerAddress> _peers;

    // The addresses of datacenters that joined the store later. Configured addresses take precedence.
    private readonly ConcurrentDictionary<DatacenterId, PeerAddress> _learnt = new();
    private readonly PeerCredentials? _credentials;
    private readonly SocketConnectionContextFactory _factory;
    private readonly HostDialer _dialer = new(TimeProvider.System);
    private int _isDisposed;

    private SocketPeerTransport(
        IConnectionListener listener, IReadOnlyDictionary<DatacenterId, PeerAddress> peers, PeerCredentials? credentials, ILoggerFactory loggers)
    {
        _listener = listener;
        _peers = peers;
        _credentials = credentials;
        _factory = new SocketConnectionContextFactory(new SocketConnectionFactoryOptions(), loggers.CreateLogger<SocketPeerTransport>());
    }

    /// <summary>The listening endpoint. If port 0 was requested, it has the assigned port.</summary>
    public EndPoint LocalEndPoint => _listener.EndPoint;

    /// <summary>Starts listening for peers.</summary>
    /// <param name="listen">The endpoint to listen on.</param>
    /// <param name="peers">The other datacenters, by number.</param>
    /// <param name="credentials">The TLS credentials, owned by the caller; null disables TLS.</param>
    /// <param name="loggers">The logger factory for the socket transport.</param>
    /// <exception cref="IOException">The address is in use or does not belong to this machine.</exception>
    public static async Task<SocketPeerTransport> ListenAsync(
        PeerEndpoint listen, IReadOnlyDictionary<DatacenterId, PeerAddress> peers, PeerCredentials? credentials, ILoggerFactory loggers)
    {
        ArgumentNullException.ThrowIfNull(peers);
        ArgumentNullException.ThrowIfNull(loggers);
        var factory = new SocketTransportFactory(Options.Create(new SocketTransportOptions()), loggers);
        try
        {
            return new SocketPeerTransport(await factory.BindAsync(await ResolveAsync(listen)), peers, credentials, loggers);
        }
        catch (Exception exception) when (exception is SocketException or AddressInUseException)
        {
            throw new IOException($"Cannot listen for peers on {listen}: {exception.Message}", exception);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IPeerConnection> DialAsync(DatacenterId peer, LinkClass linkClass, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_isDisposed != 0, this);
        if (!_peers.TryGetValue(peer, out var known) && !_learnt.TryGetValue(peer, out known))
        {
            throw new IOException($"the address of datacenter {peer} is not known");
        }

        var (name, endpoint) = known;
        Socket? socket = null;
        try
        {
            var addresses = endpoint.ToEndPoint() is IPEndPoint ip ? [ip.Address] : await _dialer.ResolveAsync(endpoint.Host, cancellationToken);
            socket = await _dialer.ConnectAsync(addresses, endpoint.Port, Timeout.InfiniteTimeSpan, cancellationToken);
            return new SocketPeerConnection(
                _factory.Create(socket), _credentials, (tls, token) => tls.AuthenticateAsClientAsync(_credentials!.ForClient(name), token));
        }
        catch (SocketException exception)
        {
            socket?.Dispose();
            throw new IOException($"cannot connect to {name} at {endpoint}: {exception.Message}", exception);
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public bool CanLearn => true;

    /// <inheritdoc/>
    public void Learn(PeerName peer, string? address)
    {
        if (PeerEndpoint.TryParse(address, out var endpoint))
        {
            _learnt[peer.Datacenter] = new PeerAddress(peer.Name, endpoint);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IPeerConnection?> AcceptAsync()
    {
        var context = await _listener.AcceptAsync();
        return context is null
            ? null
            : new SocketPeerConnection(context, _credentials, (tls, token) => tls.AuthenticateAsServerAsync(_credentials!.ForServer(), token));
    }

    string? IAddressedTransport.AddressOf(PeerName peer) =>
        _peers.TryGetValue(peer.Datacenter, out var known) || _learnt.TryGetValue(peer.Datacenter, out known) ? known.Endpoint.ToString() : null;

    /// <summary>Stops listening. Established connections stay open until their owners close them.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            await _listener.UnbindAsync();
            await _listener.DisposeAsync();
            _factory.Dispose();
        }
    }

    private static async Task<EndPoint> ResolveAsync(PeerEndpoint endpoint) =>
        endpoint.ToEndPoint() is DnsEndPoint name
            ? new IPEndPoint(ChooseAddress(await Dns.GetHostAddressesAsync(name.Host)), name.Port)
            : endpoint.ToEndPoint();

    /// <summary>
    /// Chooses the listening address for the host name by which peers reach this machine. Many machines resolve their own name to a loopback address, which
    /// peers cannot reach. In that case, the transport listens on all addresses.
    /// </summary>
    internal static IPAddress ChooseAddress(IPAddress[] addresses) => Array.Find(addresses, address => !IPAddress.IsLoopback(address)) ?? IPAddress.Any;
}
