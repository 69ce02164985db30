using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Embedded.Links;

/// <summary>A TCP connection on Kestrel's socket transport. It uses TLS if credentials are configured.</summary>
internal sealed class SocketPeerConnection(
    ConnectionContext context, PeerCredentials? credentials, Func<SslStream, CancellationToken, Task> authenticate) : IPeerConnection
{
    // A TLS record holds up to 16 KiB. Reading several records at once reduces the number of reads.
    private static readonly StreamPipeReaderOptions ReaderOptions =
        new(bufferSize: 64 << 10, minimumReadSize: 16 << 10, leaveOpen: true, useZeroByteReads: false);

    // The stream outlives its writer, because a connection keeps reading after it has finished sending.
    private static readonly StreamPipeWriterOptions WriterOptions = new(leaveOpen: true);

    private SslStream? _tls;
    private X509Certificate2? _peerCertificate;

    public PipeReader Input { get; private set; } = context.Transport.Input;

    public PipeWriter Output { get; private set; } = context.Transport.Output;

    public string Remote { get; } = context.RemoteEndPoint?.ToString() ?? "unknown";

    public async ValueTask OpenAsync(CancellationToken cancellationToken)
    {
        if (credentials is null)
        {
            return;
        }

        _tls = new SslStream(new DuplexStream(context.Transport), leaveInnerStreamOpen: false);
        try
        {
            await authenticate(_tls, cancellationToken);
        }
        catch (AuthenticationException failure) when (failure.InnerException is not null)
        {
            // The message goes into logs and the readiness report, and the outer one only points to the inner one.
            throw new AuthenticationException($"The TLS handshake failed: {failure.GetBaseException().Message}", failure);
        }

        _peerCertificate = (X509Certificate2?)_tls.RemoteCertificate;
        Input = PipeReader.Create(_tls, ReaderOptions);
        Output = PipeWriter.Create(_tls, WriterOptions);
    }

    public string? FindNameMismatch(string datacenter) =>
        credentials is null ? null
        : _peerCertificate is null ? $"certificate is missing: {datacenter} presented none"
        : PeerCredentials.FindNameMismatch(_peerCertificate, datacenter);

    public async ValueTask EndAsync()
    {
        await Output.CompleteAsync();
        if (_tls is not null)
        {
            await _tls.ShutdownAsync();
            await context.Transport.Output.CompleteAsync();
        }
    }

    public void Abort() => context.Abort();

    public async ValueTask DisposeAsync()
    {
        if (_tls is not null)
        {
            // Completing the writer with an exception prevents it from flushing to a closed stream.
            await Input.CompleteAsync();
            await Output.CompleteAsync(new IOException("the connection is closed"));
            await _tls.DisposeAsync();
        }

        await context.DisposeAsync();
        _peerCertificate?.Dispose();
    }
}
