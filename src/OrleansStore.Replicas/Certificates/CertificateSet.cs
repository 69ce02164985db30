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

    // Tools renew certificates when a third of their time is left.
    private const double WarnBelow = 0.2;
    private static readonly TimeSpan LongestWarning = TimeSpan.FromDays(30);

    private readonly X509Certificate2Collection _authorities;
    private readonly X509Certificate2[] _chain;
    private readonly Lifetime[] _lifetimes;

    /// <exception cref="ArgumentException">The certificate has no private key, or none of the authorities may sign certificates.</exception>
    public CertificateSet(X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection authorities)
    {
        if (!certificate.HasPrivateKey)
        {
            throw new ArgumentException($"The certificate {certificate.Subject} needs its private key.");
        }

        if (authorities.Count > 0 && !authorities.Any(CanSign))
        {
            throw new ArgumentException($"{authorities[0].Subject} is not a certificate authority. Specify its issuer, {authorities[0].Issuer}.");
        }

        Certificate = certificate;
        Context = SslStreamCertificateContext.Create(certificate, intermediates, offline: true);
        (_authorities, _chain) = (authorities, [certificate, .. intermediates]);

        // Read eagerly, because the certificate may be disposed of while another thread checks its validity.
        ValidFrom = _chain.Max(static each => each.NotBefore.ToUniversalTime());
        ValidUntil = _chain.Min(static each => each.NotAfter.ToUniversalTime());

        // An authority that was issued again replaces its older copy.
        var newest = authorities.GroupBy(TrustAnchors.IdentityOf).Select(static copies => copies.MaxBy(static each => each.NotAfter)!);
        _lifetimes = [.. _chain.Concat(newest).Select(each => LifetimeOf(each, certificate)).OrderBy(static each => each.End)];
    }

    /// <summary>The certificate with its private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The certificate with its intermediate certificates, as a handshake needs them.</summary>
    public SslStreamCertificateContext Context { get; }

    public DateTime ValidFrom { get; }

    public DateTime ValidUntil { get; }

    /// <summary>The earliest expiry of the certificate, its intermediate certificates and the trusted authorities.</summary>
    public DateTime EarliestEnd => _lifetimes[0].End;

    public bool HasAuthorities => _authorities.Count > 0;

    /// <summary>Returns the certificate or authority that most urgently needs renewal, or null if none does.</summary>
    public Lifetime? FindEnding(DateTimeOffset now) => Array.Find(_lifetimes, each => each.End - now.UtcDateTime < each.Notice);

    /// <summary>Whether the extended key usage of the certificate permits a role.</summary>
    public bool HasRole(string role) => Certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().All(usage => usage.EnhancedKeyUsages[role] is not null);

    /// <summary>Whether a peer with the same authorities would accept the certificate in a role.</summary>
    public bool TrustsItself(string role, DateTimeOffset now) => TrustAnchors.Verify(_chain, CreatePolicy(role), now).Status == X509ChainStatusFlags.NoError;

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

    private static bool CanSign(X509Certificate2 authority) =>
        TrustAnchors.IsRoot(authority) || authority.Extensions.OfType<X509BasicConstraintsExtension>().Any(static each => each.CertificateAuthority);

    private static Lifetime LifetimeOf(X509Certificate2 part, X509Certificate2 own)
    {
        // The routine renewal of the certificate comes too late for an authority that ends before it.
        var share = WarnBelow * (part.NotAfter - part.NotBefore);
        return new(part.Subject, part.NotAfter.ToUniversalTime(), part.NotAfter < own.NotAfter || share > LongestWarning ? LongestWarning : share);
    }

    /// <summary>The expiry of one certificate, and how long before it the warnings begin.</summary>
    internal sealed record Lifetime(string Subject, DateTime End, TimeSpan Notice);
}
