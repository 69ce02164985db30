using System.Net.Sockets;
using OrleansStore.Client.Connections;

namespace OrleansStore.Client.Http;

/// <summary>Gives the name lookup and the TLS handshake more time than the TCP connection.</summary>
/// <remarks>
/// A handler has one timeout for all three. A short one is right for TCP, because it detects an address that drops packets. But a handshake needs processor
/// time, so in a burst of new connections all of them would time out together and start again, and none would ever finish.
/// </remarks>
internal static class ConnectTimeouts
{
    /// <summary>The server allows the same time.</summary>
    private static readonly TimeSpan WithHandshake = TimeSpan.FromSeconds(10);

    /// <summary>Applies the handler's timeout to each TCP attempt only. A handler that already has its own way to connect is left unchanged.</summary>
    public static void Separate(SocketsHttpHandler handler, HostDialer dialer)
    {
        var timeout = handler.ConnectTimeout;
        if (handler.ConnectCallback is null && timeout != Timeout.InfiniteTimeSpan && timeout < WithHandshake)
        {
            handler.ConnectTimeout = WithHandshake;
            handler.ConnectCallback = async (context, cancellationToken) =>
                new NetworkStream(await dialer.ConnectAsync(context.DnsEndPoint, timeout, cancellationToken).ConfigureAwait(false), ownsSocket: true);
        }

        handler.ConnectCallback ??= dialer.OpenAsync;
    }
}
