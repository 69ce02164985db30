using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Cli.Certificates;

/// <summary>A root certificate authority with its key. Its certificates have the extensions that strict verifiers require (RFC 5280).</summary>
internal sealed class Authority : IDisposable
{
    private static readonly Oid ServerRole = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientRole = new("1.3.6.1.5.5.7.3.2");
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(3660);
    private static readonly string[] Loopback = ["localhost", "127.0.0.1", "::1"];

    // The clock of another machine may be behind.
    private static readonly TimeSpan Backdating = TimeSpan.FromHours(1);

    private readonly X509Certificate2 _certificate;

    private Authority(X509Certificate2 certificate) => _certificate = certificate;

    /// <summary>Creates an authority. A random part in its name keeps verifiers from confusing two of them.</summary>
    public static (Authority Authority, PemPair Files) Create(string purpose, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CreateRequest($"OrleansStore {purpose} authority {RandomNumberGenerator.GetHexString(8, lowercase: true)}", key);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        var certificate = request.CreateSelfSigned(now - Backdating, now + Lifetime);
        return (new Authority(certificate), new PemPair(certificate, key));
    }

    /// <summary>Loads an authority that <see cref="Create"/> made.</summary>
    /// <exception cref="UsageException">The files hold no usable authority.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static Authority Load(string certificatePath, string keyPath, DateTimeOffset now)
    {
        try
        {
            var certificate = X509Certificate2.CreateFromPemFile(certificatePath, keyPath);
            using var key = certificate.GetECDsaPrivateKey();
            var isUsable = key is not null && certificate.NotAfter.ToUniversalTime() > now.UtcDateTime
                && certificate.Extensions.Any(static each => each is X509BasicConstraintsExtension { CertificateAuthority: true })
                && certificate.Extensions.Any(static each => each is X509SubjectKeyIdentifierExtension);
            return isUsable
                ? new Authority(certificate)
                : throw new UsageException($"{certificatePath} has expired, or is not an authority that this command made. Use an empty folder.");
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new UsageException($"{certificatePath} and {keyPath} are not a certificate and its key. Use an empty folder.", e);
        }
    }

    /// <summary>Issues a certificate. It ends no later than the authority.</summary>
    /// <param name="name">Its common name.</param>
    /// <param name="hosts">The DNS names and IP addresses for which it is valid; may be empty for a client.</param>
    /// <param name="use">The sides of a connection that may present it.</param>
    /// <param name="now">The current time.</param>
    /// <param name="lifetime">How long it is valid.</param>
    public PemPair Issue(string name, IReadOnlyCollection<string> hosts, CertificateUse use, DateTimeOffset now, TimeSpan lifetime)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CreateRequest(name, key);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            use switch { CertificateUse.Server => [ServerRole], CertificateUse.Client => [ClientRole], _ => [ServerRole, ClientRole] }, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        if (hosts.Count > 0)
        {
            request.CertificateExtensions.Add(CreateNames(hosts));
        }

        DateTimeOffset first = _certificate.NotBefore, last = _certificate.NotAfter;
        var (start, end) = (now - Backdating, now + lifetime);
        using var certificate = request.Create(_certificate, start > first ? start : first, end < last ? end : last, RandomNumberGenerator.GetBytes(16));
        return new PemPair(certificate, key);
    }

    /// <summary>Issues the HTTP certificate of a server, for the given hosts and those of loopback.</summary>
    public PemPair IssueForServer(IEnumerable<string> hosts, DateTimeOffset now, TimeSpan lifetime) =>
        Issue("OrleansStore server", [.. hosts.Union(Loopback, StringComparer.OrdinalIgnoreCase)], CertificateUse.Server, now, lifetime);

    public void Dispose() => _certificate.Dispose();

    private static CertificateRequest CreateRequest(string commonName, ECDsa key)
    {
        var name = new X500DistinguishedNameBuilder();
        name.AddCommonName(commonName);
        var request = new CertificateRequest(name.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static X509Extension CreateNames(IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            // The parser also accepts a name such as "1" as an address.
            if (host.AsSpan().ContainsAny('.', ':') && IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        return names.Build();
    }
}
