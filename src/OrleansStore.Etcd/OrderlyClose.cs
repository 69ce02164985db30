using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace OrleansStore.Etcd;

/// <summary>Answers a client's FIN with a FIN, as etcd does.</summary>
/// <remarks>
/// Kestrel resets a connection that the client closes while a call is open, and a watch always is. Proxies report that reset as an error. So the socket is
/// shut down before Kestrel learns of the close.
/// </remarks>
internal static class OrderlyClose
{
    public static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
        using var closed = new CancellationTokenSource();
        await using var closing = connection.ConnectionClosed.Register(() =>
        {
            SendFin(socket);
            closed.Cancel();
        });
        connection.ConnectionClosed = closed.Token;
        await next(connection);
    }

    private static void SendFin(Socket? socket)
    {
        try
        {
            socket?.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The client has reset the connection, or the server has closed it first.
        }
    }
}
