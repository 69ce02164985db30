using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Consul.Dns;

/// <summary>The sockets of one UDP port. Safe for concurrent use.</summary>
/// <remarks>
/// A client drops a response that comes from another address than the one it asked. A wildcard socket sends from the address of the route, and .NET cannot
/// choose the source of one datagram. Each local address therefore gets its own socket on first use, which from then on also receives its queries.
/// </remarks>
internal sealed partial class UdpPort : IDisposable
{
    private const int MaxAddresses = 256;
    private const int LinuxSocketLevel = 1;
    private const int LinuxReusePort = 15;

    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, Socket> _sockets = [];
    private readonly List<Task> _serving = [];
    private readonly IPEndPoint _address;
    private readonly Socket _first;
    private readonly Func<UdpPort, Socket, Task> _serve;
    private readonly ILogger _logger;
    private bool _isClosing;

    /// <param name="address">Where to listen.</param>
    /// <param name="serve">Receives from a socket until the server stops.</param>
    /// <param name="logger">The log.</param>
    public UdpPort(IPEndPoint address, Func<UdpPort, Socket, Task> serve, ILogger logger)
    {
        (_address, _serve, _logger) = (address, serve, logger);
        lock (_lock)
        {
            _first = Open(address.Address);
        }
    }

    /// <summary>Returns the socket that answers a datagram.</summary>
    /// <param name="local">The address to which it was sent; null if that is not known.</param>
    /// <param name="interfaceIndex">The interface on which it arrived.</param>
    public Socket SocketOf(IPAddress? local, int interfaceIndex)
    {
        local = local is null ? _address.Address
            : local.IsIPv6LinkLocal ? new IPAddress(local.GetAddressBytes(), interfaceIndex)
            : _address.AddressFamily == AddressFamily.InterNetworkV6 ? local.MapToIPv6()
            : local;
        lock (_lock)
        {
            try
            {
                return _sockets.GetValueOrDefault(local) ?? (_isClosing || _sockets.Count > MaxAddresses ? _first : Open(local));
            }
            catch (SocketException failure)
            {
                LogNotBound(_logger, failure, local);
                return _sockets[local] = _first;
            }
        }
    }

    /// <summary>Opens no further socket, and waits until none is served.</summary>
    public Task DrainAsync()
    {
        lock (_lock)
        {
            _isClosing = true;
            return Task.WhenAll(_serving);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isClosing = true;
            _first.Dispose();
            foreach (var socket in _sockets.Values)
            {
                socket.Dispose();
            }
        }
    }

    private Socket Open(IPAddress local)
    {
        var socket = new Socket(local.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            Configure(socket, local);
            socket.Bind(new IPEndPoint(local, _address.Port));
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }

        _serving.Add(ServeAsync(socket));
        return _sockets[local] = socket;
    }

    private async Task ServeAsync(Socket socket)
    {
        // A datagram may be waiting already, and must not be answered under the lock.
        await Task.Yield();
        await _serve(this, socket);
    }

    private void Configure(Socket socket, IPAddress local)
    {
        socket.SendBufferSize = Math.Max(socket.SendBufferSize, DnsQuery.MaxUdpBytes);
        if (local.Equals(IPAddress.IPv6Any) || local.IsIPv4MappedToIPv6)
        {
            socket.DualMode = true;
        }

        if (OperatingSystem.IsLinux())
        {
            // Unlike SO_REUSEADDR, this option does not let another user take over the port. The TCP port keeps a second server from starting.
            socket.SetRawSocketOption(LinuxSocketLevel, LinuxReusePort, BitConverter.GetBytes(1));
        }
        else if (!OperatingSystem.IsWindows() && !local.Equals(_address.Address))
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        }
    }

    [LoggerMessage(EventId = 5703, Level = LogLevel.Warning, Message = "DNS cannot bind {Address}, so queries to it may be answered from another address.")]
    private static partial void LogNotBound(ILogger logger, Exception exception, IPAddress address);
}
