using System.Net.Security;
using System.Security.Authentication;
using OrleansStore.Client.Http;

namespace OrleansStore.Cli.Endpoints;

/// <summary>Reads the certificate files again for each new connection, so that a long command outlives their renewal.</summary>
/// <param name="initial">The certificates at the start of the command.</param>
/// <param name="read">Reads the files.</param>
internal sealed class CertificateRenewal(ConnectionSecurity initial, Func<ConnectionSecurity> read)
{
    private volatile ConnectionSecurity? _renewed;

    /// <summary>A handler fixes its TLS options at its first request. After a renewal, it is therefore given streams that already use TLS.</summary>
    public void Configure(SocketsHttpHandler handler)
    {
        ConnectTimeouts.Separate(handler);
        var connect = handler.ConnectCallback
            ?? (static (context, cancellationToken) => ConnectTimeouts.ConnectAsync(context.DnsEndPoint, Timeout.InfiniteTimeSpan, cancellationToken));
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            var address = context.InitialRequestMessage.RequestUri!;
            var options = address.Scheme == Uri.UriSchemeHttps ? FindRenewed()?.CreateTlsOptions(address.IdnHost) : null;
            var stream = await connect(context, cancellationToken);
            return options is null ? stream : await SecureAsync(stream, options, cancellationToken);
        };
    }

    private static async Task<Stream> SecureAsync(Stream stream, SslClientAuthenticationOptions options, CancellationToken cancellationToken)
    {
        var tls = new SslStream(stream);
        try
        {
            await tls.AuthenticateAsClientAsync(options, cancellationToken);
            return tls;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or OperationCanceledException)
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    private static IEnumerable<string> ThumbprintsOf(ConnectionSecurity security) =>
        security.Chain.Concat(security.Authorities).Select(static each => each.Thumbprint);

    private ConnectionSecurity? FindRenewed()
    {
        try
        {
            var current = read();
            return _renewed = ThumbprintsOf(current).SequenceEqual(ThumbprintsOf(initial)) ? null : current;
        }
        catch (Exception failure) when (failure is UsageException or IOException or UnauthorizedAccessException)
        {
            // The files may be only partly replaced. If they stay unusable, the store reports the expiry of the previous certificate.
            return _renewed;
        }
    }
}
