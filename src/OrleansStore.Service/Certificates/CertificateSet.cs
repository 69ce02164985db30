using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Service.Certificates;

/// <summary>The certificate that one end of a TLS connection presents, and the authorities that it trusts. Immutable.</summary>
internal sealed class CertificateSet
{
    /// <summary>The extended key usage of TLS servers.</summary>
    public const string ServerRole = "1.3.6.1.5.5.7.3.1";

    /// <summary>The extended key usage of TLS clients.</summary>
    public const string ClientRole = "1.3.6.1.5.5.7.3.2";

    private readonly X509Certificate2Collection _authorities;
    private readonly HashSet<string> _authorityHashes;

    /// <exception cref="ArgumentException">The certificate has no private key, or no authority is a root.</exception>
    public CertificateSet(X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection authorities)
    {
        if (!certificate.HasPrivateKey)
        {
            throw new ArgumentException($"The certificate {certificate.Subject} needs its private key.");
        }

        // A chain is trusted only if it ends at a self-signed certificate.
        if (authorities.Count > 0 && !authorities.Any(static each => each.SubjectName.RawData.AsSpan().SequenceEqual(each.IssuerName.RawData)))
        {
            throw new ArgumentException(
                $"The authority {authorities[0].Subject} is an intermediate one, signed by {authorities[0].Issuer}, so it cannot validate any certificate. " +
                $"Specify the root authority, and append intermediate certificates to the file of each certificate.");
        }

        Certificate = certificate;
        Context = SslStreamCertificateContext.Create(certificate, intermediates, offline: true);
        (_authorities, _authorityHashes) = (authorities, [.. authorities.Select(HashOf)]);

        // Read eagerly, because the certificate may be disposed of while another thread checks its validity.
        (ValidFrom, ValidUntil) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
    }

    /// <summary>The certificate with its private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The certificate with its intermediate certificates, as a handshake needs them.</summary>
    public SslStreamCertificateContext Context { get; }

    public DateTime ValidFrom { get; }

    public DateTime ValidUntil { get; }

    public bool HasAuthorities => _authorities.Count > 0;

    /// <summary>Returns the value by which <see cref="Trusts"/> identifies an authority.</summary>
    public static string HashOf(X509Certificate2 authority) => authority.GetCertHashString(HashAlgorithmName.SHA256);

    public bool Trusts(string authorityHash) => _authorityHashes.Contains(authorityHash);

    public bool IsValidAt(DateTimeOffset now) => ValidFrom <= now.UtcDateTime && now.UtcDateTime <= ValidUntil;

    /// <summary>Returns the policy for the other end's certificate. It ignores the machine's trust store and never uses the network.</summary>
    /// <param name="role"><see cref="ServerRole"/> or <see cref="ClientRole"/>.</param>
    public X509ChainPolicy CreatePolicy(string role)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(_authorities);
        policy.ApplicationPolicy.Add(new Oid(role));
        return policy;
    }
}
