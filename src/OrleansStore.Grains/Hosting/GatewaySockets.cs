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

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var ports = services.GetRequiredService<IOptions<EndpointOptions>>().Value;
        if (endpoint is not IPEndPoint { Port: var port } || port != (ports.GatewayListeningEndpoint?.Port ?? ports.GatewayPort))
        {
            return original.BindAsync(endpoint, cancellationToken);
        }

        var sockets = services.GetRequiredService<IOptions<SocketConnectionOptions>>().Value;
        var options = new SocketTransportOptions
        {
            MaxReadBufferSize = BufferBytes,
            MaxWriteBufferSize = BufferBytes,
            IOQueueCount = sockets.IOQueueCount,
            NoDelay = sockets.NoDelay,
            CreateBoundListenSocket = address => Bind(address, sockets),
        };
        return new SocketTransportFactory(Options.Create(options), services.GetRequiredService<ILoggerFactory>()).BindAsync(endpoint, cancellationToken);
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
}
