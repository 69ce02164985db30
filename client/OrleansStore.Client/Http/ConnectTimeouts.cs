using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Client.Http;

/// <summary>Gives the TLS handshake more time than the TCP connection.</summary>
/// <remarks>
/// A handler has one timeout for both. A short one is right for TCP, because it detects an address that drops packets. But a handshake needs processor time, so
/// in a burst of new connections all of them would time out together and start again, and none would ever finish.
/// </remarks>
internal static class ConnectTimeouts
{
    /// <summary>The server allows the same time.</summary>
    private static readonly TimeSpan WithHandshake = TimeSpan.FromSeconds(10);

    /// <summary>Applies the handler's timeout to TCP only. A handler that already has its own way to connect is left unchanged.</summary>
    public static void Separate(SocketsHttpHandler handler, TimeProvider time)
    {
        var timeout = handler.ConnectTimeout;
        if (handler.ConnectCallback is null && timeout != Timeout.InfiniteTimeSpan && timeout < WithHandshake)
        {
            handler.ConnectTimeout = WithHandshake;
            handler.ConnectCallback = (context, cancellationToken) => ConnectAsync(context.DnsEndPoint, timeout, time, cancellationToken);
        }
    }

    /// <summary>Opens a TCP connection. The timeout may be infinite.</summary>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint address, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, end.Token).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            socket.Dispose();
            throw new SocketException((int)SocketError.TimedOut);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
