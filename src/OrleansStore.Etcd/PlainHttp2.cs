using System.Buffers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using OrleansStore.Http.Listening;

namespace OrleansStore.Etcd;

/// <summary>Lets one port without TLS serve HTTP/1.1 and HTTP/2, as etcd does.</summary>
/// <remarks>
/// Kestrel chooses between the two only by the result of a TLS handshake. A connection that begins with the preface of HTTP/2
/// therefore gets the two features that a handshake would leave. They carry no certificate, and the scheme of a request stays the client's.
/// </remarks>
internal sealed class PlainHttp2 : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(30);

    public X509Certificate2? ClientCertificate { get; set; }

    public ReadOnlyMemory<byte> ApplicationProtocol => SslApplicationProtocol.Http2.Protocol;

    // No method of HTTP/1.1 has this name.
    private static ReadOnlySpan<byte> Preface => "PRI "u8;

    public static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (await PeekAsync(connection) is not { } isHttp2)
        {
            return;
        }

        if (isHttp2)
        {
            var features = new PlainHttp2();
            connection.Features.Set<ITlsConnectionFeature>(features);
            connection.Features.Set<ITlsApplicationProtocolFeature>(features);
        }

        await Http2Input.ServeAsync(connection, next);
    }

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);

    /// <returns>Whether the connection begins with the preface; null if the client is silent or has left.</returns>
    private static async Task<bool?> PeekAsync(ConnectionContext connection)
    {
        var closing = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(closing);
        end.CancelAfter(FirstBytesTimeout);
        try
        {
            var read = await connection.Transport.Input.ReadAtLeastAsync(Preface.Length, end.Token);
            var isHttp2 = new SequenceReader<byte>(read.Buffer).IsNext(Preface);
            connection.Transport.Input.AdvanceTo(read.Buffer.Start);
            return isHttp2;
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            return null;
        }
    }
}
