using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace OrleansStore.Http.Listening;

/// <summary>Answers a plain HTTP request on a TLS port with an explanation. Kestrel alone would close the connection without a response.</summary>
internal static class PlainTextNotice
{
    // The code is "unavailable" so that clients try their other datacenters, which matters while TLS is turned on in one after the other.
    private const string Body =
        """{"type":"urn:orleansstore:error:unavailable","title":"This port needs TLS.","status":503,"code":"unavailable","requestId":"","detail":"""
        + "\"The request was sent without TLS, but this port serves HTTPS. Use an address that begins with https://.\"}\n";

    private static readonly byte[] Response = Encoding.ASCII.GetBytes(
        $"HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Type: application/problem+json\r\nContent-Length: {Body.Length}\r\n\r\n{Body}");

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Passes a connection on unless its first byte begins an HTTP method. A TLS handshake begins with the byte 0x16.</summary>
    public static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, TimeSpan timeout)
    {
        if (!await IsAnsweredAsync(connection, timeout))
        {
            await next(connection);
        }
    }

    private static async Task<bool> IsAnsweredAsync(ConnectionContext connection, TimeSpan timeout)
    {
        var (input, output) = (connection.Transport.Input, connection.Transport.Output);
        var closing = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(closing);
        end.CancelAfter(timeout);
        try
        {
            var read = await input.ReadAsync(end.Token);
            if (!BeginsWithLetter(read.Buffer))
            {
                input.AdvanceTo(read.Buffer.Start);
                return false;
            }

            end.CancelAfter(DrainTimeout);
            await output.WriteAsync(Response, end.Token);

            // Closing with unread data would reset the connection, and the client could lose the response.
            while (!read.IsCompleted)
            {
                input.AdvanceTo(read.Buffer.End);
                read = await input.ReadAsync(end.Token);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            // The client is silent or has left, so the connection ends here.
        }

        return true;
    }

    private static bool BeginsWithLetter(ReadOnlySequence<byte> bytes) =>
        new SequenceReader<byte>(bytes).TryPeek(out var first) && char.IsAsciiLetter((char)first);
}
