using System.Net.Security;

namespace OrleansStore.Client.Http;

/// <summary>Lets each connection use the newest certificates.</summary>
/// <remarks>A handler fixes its TLS options at its first request, so it is given streams that already use TLS.</remarks>
internal static class RenewedTls
{
    /// <summary>Adds the handshake to the handler's way to connect.</summary>
    /// <param name="handler">A handler that has a way to connect, and has sent no request.</param>
    /// <param name="createOptions">Returns new options for one connection, or null to leave the handshake to the handler.</param>
    public static void Use(SocketsHttpHandler handler, Func<SslClientAuthenticationOptions?> createOptions)
    {
        var connect = handler.ConnectCallback!;
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            var request = context.InitialRequestMessage;
            if (request.RequestUri!.Scheme != Uri.UriSchemeHttps || createOptions() is not { } options)
            {
                return await connect(context, cancellationToken).ConfigureAwait(false);
            }

            // The handler also expects the name in the Host header, if there is one.
            options.TargetHost = (request.Headers.Host is { } host ? new Uri($"https://{host}") : request.RequestUri).IdnHost;
            var tls = new SslStream(await connect(context, cancellationToken).ConfigureAwait(false));
            try
            {
                await tls.AuthenticateAsClientAsync(options, cancellationToken).ConfigureAwait(false);
                return tls;
            }
            catch
            {
                await tls.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        };
    }
}
