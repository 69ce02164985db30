using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Datacenters.Links;

/// <summary>This datacenter's certificate and the certificate authorities that it trusts.</summary>
/// <remarks>
/// <para>Both sides of a connection present a certificate. It is accepted if it is currently valid, issued for the role (client or server), and signed by one
/// of the configured authorities. The machine's trust store is ignored. The datacenter name in the certificate is compared with the hello, because the
/// accepting side does not know in advance which peer is connecting.</para> <para>Revocation is not checked: a datacenter that is cut off could not perform the
/// check and would take itself down. To revoke access, use short-lived certificates or a new authority.</para> <para>Credentials from files are reloaded when
/// the files change, so a certificate can be replaced while the process runs. Unreadable or invalid files leave the current credentials in place.</para>
/// </remarks>
public sealed partial class PeerCredentials : IDisposable
{
    private const string ServerRole = "1.3.6.1.5.5.7.3.1";
    private const string ClientRole = "1.3.6.1.5.5.7.3.2";

    private readonly string _datacenter;
    private volatile Material _material;

    /// <summary>Creates the credentials.</summary>
    /// <param name="datacenter">The name of this datacenter.</param>
    /// <param name="certificate">The certificate with its private key. The credentials take ownership of it.</param>
    /// <param name="intermediates">The intermediate certificates to send with it. May be empty.</param>
    /// <param name="authorities">The authorities that sign the peers' certificates. At least one is required.</param>
    /// <exception cref="ArgumentException">The certificate has no private key or does not name the datacenter, or there is no authority.</exception>
    public PeerCredentials(
        string datacenter, X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection authorities)
    {
        ArgumentException.ThrowIfNullOrEmpty(datacenter);
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentNullException.ThrowIfNull(authorities);
        _datacenter = datacenter;
        _material = Material.Create(datacenter, certificate, intermediates, authorities);
    }

    /// <summary>This datacenter's certificate, with its private key. Owned by the credentials.</summary>
    public X509Certificate2 Certificate => _material.Certificate;

    /// <summary>Checks whether a certificate is valid for a datacenter name.</summary>
    /// <param name="certificate">The peer's certificate.</param>
    /// <param name="datacenter">The name that the peer claims.</param>
    /// <returns>Null if the name matches. Otherwise, a message with the names in the certificate.</returns>
    public static string? FindNameMismatch(X509Certificate2 certificate, string datacenter)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(extension => extension.EnumerateDnsNames()).ToList();
        return names.Any(name => Names(name, datacenter))
            ? null
            : $"certificate name differs: the certificate names {(names.Count == 0 ? "no datacenter" : string.Join(", ", names))}, but its holder identifies " +
                $"itself as {datacenter}";
    }

    /// <summary>Returns the TLS options for the accepting side of a connection.</summary>
    public SslServerAuthenticationOptions ForServer() => ForServer(ReadAgain());

    /// <summary>Returns the TLS options for the dialling side of a connection.</summary>
    /// <param name="datacenter">The datacenter being dialled.</param>
    public SslClientAuthenticationOptions ForClient(string datacenter) => ForClient(ReadAgain(), datacenter);

    private static SslServerAuthenticationOptions ForServer(Material material) => new()
    {
        ServerCertificateContext = material.Context,
        ClientCertificateRequired = true,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        CertificateChainPolicy = Policy(material, ClientRole),
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        RemoteCertificateValidationCallback = (_, certificate, _, errors) => certificate is not null && IsAcceptable(errors),
        AllowRenegotiation = false,
    };

    private static SslClientAuthenticationOptions ForClient(Material material, string datacenter) => new()
    {
        TargetHost = datacenter,
        ClientCertificateContext = material.Context,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        CertificateChainPolicy = Policy(material, ServerRole),
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        RemoteCertificateValidationCallback = (_, certificate, _, errors) => certificate is not null && IsAcceptable(errors),
        AllowRenegotiation = false,
    };

    /// <summary>Disposes of the certificate. Established connections are not affected.</summary>
    public void Dispose()
    {
        EndWatch();
        _material.Certificate.Dispose();
    }

    // The dialled host name is only an address and is ignored. The name in the certificate is compared with the hello instead.
    private static bool IsAcceptable(SslPolicyErrors errors) => (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;

    // DNS names are case-insensitive, which is safe because datacenter names are unique regardless of case.
    private static bool Names(string dnsName, string datacenter) =>
        dnsName.Equals(datacenter, StringComparison.OrdinalIgnoreCase) || dnsName.StartsWith(datacenter + ".", StringComparison.OrdinalIgnoreCase);

    private static X509ChainPolicy Policy(Material material, string role)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(material.Authorities);
        policy.ApplicationPolicy.Add(new System.Security.Cryptography.Oid(role));
        return policy;
    }

    /// <summary>The certificates that new connections use.</summary>
    private sealed record Material(X509Certificate2 Certificate, X509Certificate2Collection Authorities, SslStreamCertificateContext Context)
    {
        // Read eagerly, because the certificate may be disposed of while another thread checks its validity.
        public DateTime ValidFrom { get; } = Certificate.NotBefore.ToUniversalTime();

        public DateTime ValidUntil { get; } = Certificate.NotAfter.ToUniversalTime();

        /// <exception cref="ArgumentException">The certificate or the authorities are unusable.</exception>
        public static Material Create(
            string datacenter, X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection authorities)
        {
            if (!certificate.HasPrivateKey || authorities.Count == 0)
            {
                throw new ArgumentException(
                    $"The certificate {certificate.Subject} needs its private key and at least one trusted authority ({authorities.Count} given).");
            }

            if (FindNameMismatch(certificate, datacenter) is { } mismatch)
            {
                throw new ArgumentException($"Peers would not accept this datacenter: {mismatch}.");
            }

            if (!authorities.Any(static authority => authority.SubjectName.RawData.AsSpan().SequenceEqual(authority.IssuerName.RawData)))
            {
                // A chain is trusted only if it ends at a self-signed certificate.
                throw new ArgumentException(
                    $"The authority {authorities[0].Subject} is an intermediate one, signed by {authorities[0].Issuer}, so it cannot validate any peer. " +
                    $"Specify the root authority, and append intermediate certificates to the datacenter's certificate file.");
            }

            return new Material(certificate, authorities, SslStreamCertificateContext.Create(certificate, intermediates, offline: true));
        }
    }
}
