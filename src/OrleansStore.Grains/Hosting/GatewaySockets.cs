using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Networking.Shared;

namespace OrleansStore.Grains.Hosting;

/// <summary>Serves the gateway port with Kestrel's sockets. Those of Orleans buffer any number of bytes for a client that reads slowly.</summary>
internal sealed class GatewaySockets(IConnectionListenerFactory original, IServiceProvider services) : IConnectionListenerFactory
{
    private const int BufferBytes = 1 << 20;

    /// <summary>Wraps the default transport of a silo. One that the application has chosen stays as it is.</summary>
    public static void Add(IServiceCollection services) => ListenerFactories.Wrap(
        services,
        static (factory, provider) => factory.GetType().Assembly == typeof(SocketConnectionOptions).Assembly ? new GatewaySockets(factory, provider) : factory);

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var ports = services.GetRequiredService<IOptions<EndpointOptions>>().Value;
        if (endpoint is not IPEndPoint { Port: var port } || port != (ports.GatewayListeningEndpoint?.Port ?? ports.GatewayPort))
        {
            return await original.BindAsync(endpoint, cancellationToken);
        }

        var sockets = services.GetRequiredService<IOptions<SocketConnectionOptions>>().Value;
        var options = await GatewayBuffers.CreateSocketOptionsAsync();
        (options.MaxReadBufferSize, options.MaxWriteBufferSize) = (BufferBytes, BufferBytes);
        (options.IOQueueCount, options.NoDelay) = (sockets.IOQueueCount, sockets.NoDelay);
        options.CreateBoundListenSocket = address => Bind(address, sockets);
        var transport = new SocketTransportFactory(Options.Create(options), services.GetRequiredService<ILoggerFactory>());
        return new Listener(await transport.BindAsync(endpoint, cancellationToken));
    }

    // Accepted sockets inherit these options, which Orleans sets too.
    private static Socket Bind(EndPoint endpoint, SocketConnectionOptions options)
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        socket.LingerState = new LingerOption(enable: true, seconds: 0);
        if (options.KeepAlive)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, options.KeepAliveTimeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, options.KeepAliveIntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, options.KeepAliveRetryCount);
        }

        return socket;
    }

    /// <summary>Aborts the connections that are still open shortly after the silo has closed the port.</summary>
    /// <remarks>Closing TLS waits for space in the buffer, which a frozen client never frees.</remarks>
    private sealed class Listener(IConnectionListener inner) : IConnectionListener
    {
        private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

        private readonly CancellationTokenSource _overdue = new();

        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            var connection = await inner.AcceptAsync(cancellationToken);
            if (connection is not null)
            {
                var abort = _overdue.Token.Register(connection.Abort);
                connection.ConnectionClosed.Register(() =>
                {
                    // A client that has closed only its own direction could block the buffer too.
                    abort.Unregister();
                    connection.Abort();
                });
            }

            return connection;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            _overdue.CancelAfter(CloseTimeout);
            return inner.UnbindAsync(cancellationToken);
        }

        // The token source stays, so that its timer also ends the connections of a stop that was cut short.
        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
