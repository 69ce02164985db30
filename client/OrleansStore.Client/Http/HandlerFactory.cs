using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using OrleansStore.Client.Connections;
using OrleansStore.Client.Credentials;
using OrleansStore.Client.Http.Multiplexing;

namespace OrleansStore.Client.Http;

/// <summary>Creates the HTTP handlers of one client. They share its token, its certificates and its name lookups.</summary>
/// <param name="options">Valid options. The endpoints are not used.</param>
/// <param name="time">The clock.</param>
internal sealed class HandlerFactory(StoreClientOptions options, TimeProvider time)
{
    private readonly HostDialer _dialer = options.Dialer ?? new(time);

    /// <summary>The token of the client; null if it has none.</summary>
    public TokenSource? Tokens { get; } = TokenSource.Create(options.Token, options.TokenProvider, time, options.TokenRefreshInterval);

    /// <summary>Returns the TLS options for the configured certificates.</summary>
    public static SslClientAuthenticationOptions CreateTlsOptions(StoreClientOptions options)
    {
        var tls = new SslClientAuthenticationOptions();
        if (options.TrustedAuthorities.Count > 0)
        {
            tls.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            tls.CertificateChainPolicy.CustomTrustStore.AddRange(options.TrustedAuthorities);

            // With a callback, a failed handshake no longer names its reason, so it is set only if it is needed.
            if (!options.TrustedAuthorities.All(TrustAnchors.IsRoot))
            {
                tls.RemoteCertificateValidationCallback =
                    static (_, _, chain, errors) => TrustAnchors.Review(chain, errors, TimeProvider.System.GetUtcNow()) == SslPolicyErrors.None;
            }
        }

        if (options.ClientCertificateProvider is { } provider)
        {
            var chain = provider();
            tls.ClientCertificateContext = chain is [{ HasPrivateKey: true } own, ..]
                ? SslStreamCertificateContext.Create(ForThisSystem(own), [.. chain.Skip(1)], offline: true)
                : throw new InvalidOperationException("ClientCertificateProvider must return a certificate with its private key, followed by its chain.");
        }
        else if (options.ClientCertificate is { } certificate)
        {
            tls.ClientCertificateContext = SslStreamCertificateContext.Create(ForThisSystem(certificate), options.ClientCertificateChain, offline: true);
        }

        return tls;
    }

    public HttpMessageHandler Create(int maxConnections, bool multiplexes = false)
    {
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ConnectTimeout = options.ConnectTimeout,
            MaxConnectionsPerServer = maxConnections,
            PooledConnectionLifetime = options.ConnectionLifetime,
            SslOptions = options.ClientCertificateProvider is null ? CreateTlsOptions(options) : new(),

            // The trace context belongs to the call, not to each attempt, and is set with the other headers.
            ActivityHeadersPropagator = null,
        };
        options.ConfigureHandler?.Invoke(sockets);
        ConnectTimeouts.Separate(sockets, _dialer);
        if (options.ClientCertificateProvider is not null)
        {
            RenewedTls.Use(sockets, () => CreateTlsOptions(options));
        }
        else if (options.FindRenewedTls is { } findRenewed)
        {
            RenewedTls.Use(sockets, findRenewed);
        }

        HttpMessageHandler handler = options.Headers.Count == 0 ? sockets : new HeaderHandler(new Dictionary<string, string>(options.Headers), sockets);
        handler = multiplexes ? new MultiplexingHandler(options, time, handler) : handler;
        return Tokens is null ? handler : new TokenHandler(Tokens, handler);
    }

    // Schannel refuses keys that exist only in memory, as those from PEM files do.
    private static X509Certificate2 ForThisSystem(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        using var key = (IDisposable?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey();
        return key is ECDsaCng { Key.IsEphemeral: true } or RSACng { Key.IsEphemeral: true }
            ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null)
            : certificate;
    }
}
