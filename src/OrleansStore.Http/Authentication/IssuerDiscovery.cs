using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using OrleansStore.Client.Connections;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Authentication;

/// <summary>Downloads the JSON Web Key Set that the discovery document of an OpenID issuer names.</summary>
internal static class IssuerDiscovery
{
    private const int MaxDocumentBytes = 1024 * 1024;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    /// <remarks>Each download reads the file of authorities and connects again, so a new authority needs no restart.</remarks>
    public static async Task<string> DownloadKeysAsync(OpenIdOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        var (issuer, isLoopback) = (IssuerUrl.Normalize(options.Issuer), new Uri(options.Issuer).IsLoopback);
        var tls = options.AuthorityPath is { } path ? Trusting(CertificateFiles.ReadCertificates(path), time) : new();
        using var http = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !isLoopback,
            SslOptions = tls,
            ConnectCallback = new HostDialer(TimeProvider.System).OpenAsync,
        });
        (http.Timeout, http.MaxResponseContentBufferSize) = (RequestTimeout, MaxDocumentBytes);
        var discovery = new OpenIdConnectConfiguration(await http.GetStringAsync(new Uri($"{issuer}/.well-known/openid-configuration"), cancellationToken));
        if (IssuerUrl.Normalize(discovery.Issuer ?? string.Empty) != issuer)
        {
            throw new InvalidDataException($"Its discovery document names the issuer '{discovery.Issuer}'. Use that URL in the settings.");
        }

        return Uri.TryCreate(discovery.JwksUri, UriKind.Absolute, out var address)
            && (address.Scheme == Uri.UriSchemeHttps || (isLoopback && address is { Scheme: "http", IsLoopback: true }))
            ? await http.GetStringAsync(address, cancellationToken)
            : throw new InvalidDataException("The jwks_uri in its discovery document is not an https address.");
    }

    private static SslClientAuthenticationOptions Trusting(X509Certificate2Collection authorities, TimeProvider time)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(authorities);

        // With a callback, a failed handshake no longer names its reason, so it is set only for intermediate authorities.
        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback = authorities.All(TrustAnchors.IsRoot)
                ? null
                : (_, _, chain, errors) => TrustAnchors.Review(chain, errors, time.GetUtcNow()) == SslPolicyErrors.None,
        };
    }
}
