using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using OrleansStore.Client;
using OrleansStore.Client.Connections;
using OrleansStore.Client.Http;

namespace OrleansStore.Cli.Endpoints;

/// <summary>The token, certificates and headers with which a command connects.</summary>
internal sealed class ConnectionSecurity
{
    public static readonly ConnectionSecurity None = new();

    // The probes that explain a failure have too little time for a slow name lookup, so they use the result of the failed call.
    private readonly HostDialer _dialer = new(TimeProvider.System);

    /// <summary>The headers for a proxy in front of the store.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>The token, or null for none.</summary>
    public UserToken? Token { get; init; }

    /// <inheritdoc cref="StoreClientOptions.AllowInsecureHttp"/>
    public bool AllowsInsecureHttp { get; init; }

    /// <summary>The authorities to trust instead of those of the system; empty for those of the system.</summary>
    public X509Certificate2Collection Authorities { get; init; } = [];

    /// <summary>The client certificate with its key, followed by its intermediate certificates; empty for none.</summary>
    public X509Certificate2Collection Chain { get; init; } = [];

    /// <summary>The environment variables that give another <c>ostore</c> the same token and certificates. A null value removes a variable.</summary>
    public IReadOnlyDictionary<string, string?> Variables { get; init; } = new Dictionary<string, string?>();

    /// <summary>Follows changes of the certificate files; null if there are none that can be read again.</summary>
    public CertificateRenewal? Renewal { get; set; }

    /// <summary>Whether the caller presents a token or a certificate.</summary>
    public bool HasCredential => Token is not null || Chain.Count > 0;

    /// <summary>Sets the token, certificates and headers of a client.</summary>
    /// <returns><paramref name="options"/>.</returns>
    public StoreClientOptions Apply(StoreClientOptions options)
    {
        foreach (var (name, value) in Headers)
        {
            options.Headers[name] = value;
        }

        options.AllowInsecureHttp = AllowsInsecureHttp;
        options.TokenProvider = Token?.CreateProvider();
        options.TokenRefreshInterval = TimeSpan.FromSeconds(5);
        options.TrustedAuthorities.AddRange(Authorities);
        options.ClientCertificate = Chain.FirstOrDefault();
        options.ClientCertificateChain.AddRange(Chain.Skip(1).ToArray());
        options.FindRenewedTls = Renewal is null ? null : Renewal.FindTlsOptions;
        options.Dialer = _dialer;
        return options;
    }

    /// <summary>Creates a handler for requests to single datacenters. It follows no redirects and ignores the system proxy.</summary>
    public HttpMessageHandler CreateHandler(TimeProvider time) =>
        new HandlerFactory(Apply(new StoreClientOptions { ConnectTimeout = Timeout.InfiniteTimeSpan }), time).Create(int.MaxValue);

    /// <summary>Creates the TLS options for connections to a host, or for a handler that sets the host itself.</summary>
    public SslClientAuthenticationOptions CreateTlsOptions(string? host)
    {
        var options = HandlerFactory.CreateTlsOptions(Apply(new StoreClientOptions()));
        options.TargetHost = host;
        return options;
    }
}
