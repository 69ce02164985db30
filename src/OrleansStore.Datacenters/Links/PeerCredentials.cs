using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using OrleansStore.Service;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Datacenters.Links;

/// <summary>This datacenter's certificate and the certificate authorities that it trusts.</summary>
/// <remarks>
/// <para>Both sides of a connection present a certificate. It is accepted if it is currently valid, issued for the role (client or server), and signed by one
/// of the configured authorities. The machine's trust store is ignored. The datacenter name in the certificate is compared with the hello, because the
/// accepting side does not know in advance which peer is connecting.</para> <para>Revocation is not checked: a datacenter that is cut off could not perform the
/// check and would take itself down. To revoke access, use short-lived certificates or a new authority.</para> <para>Credentials from files are reloaded when
/// the files change, so a certificate can be replaced while the process runs. Unreadable or invalid files leave the current credentials in place.</para>
/// </remarks>
public sealed class PeerCredentials : IDisposable
{
    private static readonly CertificateUse Use =
        new("peer", LinkMetrics.MeterName, "orleansstore.links.certificate_left", TimeSpan.FromSeconds(10)) { IsMutual = true };

    private readonly RenewableCertificate _certificate;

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
        _certificate = new RenewableCertificate(
            datacenter, Use, new CertificateSet(certificate, intermediates, authorities), loaded => Validate(loaded, datacenter));
    }

    internal PeerCredentials(string datacenter, CertificateFiles files) =>
        _certificate = new RenewableCertificate(datacenter, Use, files, loaded => Validate(loaded, datacenter));

    /// <summary>This datacenter's certificate, with its private key. Owned by the credentials.</summary>
    public X509Certificate2 Certificate => _certificate.Current.Certificate;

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
    public SslServerAuthenticationOptions ForServer() => ForServer(_certificate.Reload());

    /// <summary>Returns the TLS options for the dialling side of a connection.</summary>
    /// <param name="datacenter">The datacenter being dialled.</param>
    public SslClientAuthenticationOptions ForClient(string datacenter) => ForClient(_certificate.Reload(), datacenter);

    /// <summary>
    /// Publishes the remaining validity of the certificate as a metric, and warns before it or an authority expires. Runs until
    /// <see cref="Dispose"/>.
    /// </summary>
    /// <param name="logger">Receives the warnings about expiry and about unusable files.</param>
    /// <param name="time">The clock.</param>
    public void Watch(ILogger logger, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(logger);
        ArgumentNullException.ThrowIfNull(time);
        _certificate.Watch(logger, time);
    }

    /// <summary>Disposes of the certificate. Established connections are not affected.</summary>
    public void Dispose() => _certificate.Dispose();

    /// <summary>Judges a handshake. The dialled host name is only an address, so the name in the certificate is compared with the hello instead.</summary>
    internal static bool IsAcceptable(X509Chain? chain, SslPolicyErrors errors) =>
        (TrustAnchors.Review(chain, errors, TimeProvider.System.GetUtcNow()) & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;

    /// <summary>Shows the certificate in the status of its datacenter.</summary>
    internal void ReportTo(IStoreService store) => store.Access!.Certificates.Peer = _certificate;

    private static SslServerAuthenticationOptions ForServer(CertificateSet certificates) => new()
    {
        ServerCertificateContext = certificates.Context,
        ClientCertificateRequired = true,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        CertificateChainPolicy = certificates.CreatePolicy(CertificateSet.ClientRole),
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) => certificate is not null && IsAcceptable(chain, errors),
        AllowRenegotiation = false,
    };

    private static SslClientAuthenticationOptions ForClient(CertificateSet certificates, string datacenter) => new()
    {
        TargetHost = datacenter,
        ClientCertificateContext = certificates.Context,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        CertificateChainPolicy = certificates.CreatePolicy(CertificateSet.ServerRole),
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) => certificate is not null && IsAcceptable(chain, errors),
        AllowRenegotiation = false,
    };

    // DNS names are case-insensitive, which is safe because datacenter names are unique regardless of case.
    private static bool Names(string dnsName, string datacenter) =>
        dnsName.Equals(datacenter, StringComparison.OrdinalIgnoreCase) || dnsName.StartsWith(datacenter + ".", StringComparison.OrdinalIgnoreCase);

    private static void Validate(CertificateSet certificates, string datacenter)
    {
        if (!certificates.HasAuthorities)
        {
            throw new ArgumentException($"The certificate {certificates.Certificate.Subject} needs at least one trusted authority.");
        }

        if (FindNameMismatch(certificates.Certificate, datacenter) is { } mismatch)
        {
            throw new ArgumentException($"Peers would not accept this datacenter: {mismatch}.");
        }
    }
}
