using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.TestKit;

/// <summary>A certificate authority for tests. Its certificates name 127.0.0.1 and are valid from yesterday unless stated otherwise.</summary>
internal sealed class TestAuthority : IDisposable
{
    public const string ServerRole = "1.3.6.1.5.5.7.3.1";
    public const string ClientRole = "1.3.6.1.5.5.7.3.2";

    private readonly DateTimeOffset _now;
    private readonly string _intermediatesPem = string.Empty;

    /// <summary>Creates a root authority, or an intermediate one that <paramref name="parent"/> has signed.</summary>
    public TestAuthority(TestAuthority? parent = null, string? subject = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject ?? $"CN=Test authority {Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        _now = parent?._now ?? TimeProvider.System.GetUtcNow();
        if (parent is null)
        {
            Certificate = request.CreateSelfSigned(_now.AddDays(-400), _now.AddDays(400));
            return;
        }

        using var signed = request.Create(parent.Certificate, _now.AddDays(-400), _now.AddDays(400), Guid.NewGuid().ToByteArray());
        Certificate = signed.CopyWithPrivateKey(key);
        _intermediatesPem = Pem + parent._intermediatesPem;
    }

    public X509Certificate2 Certificate { get; }

    public string Pem => Certificate.ExportCertificatePem() + "\n";

    /// <summary>Returns a certificate followed by its intermediate certificates, and its key.</summary>
    public (string Chain, string Key) Issue(string name, string role = ServerRole, int fromDays = -1, int toDays = 30)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(role)], false));
        using var certificate = request.Create(Certificate, _now.AddDays(fromDays), _now.AddDays(toDays), Guid.NewGuid().ToByteArray());
        return ($"{certificate.ExportCertificatePem()}\n{_intermediatesPem}", key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>Returns this authority's certificate with the same name and key, but another expiry.</summary>
    public string Reissue(TestAuthority issuer, int toDays)
    {
        var request = new CertificateRequest(Certificate.SubjectName, Certificate.PublicKey, HashAlgorithmName.SHA256);
        Certificate.Extensions.ToList().ForEach(request.CertificateExtensions.Add);
        using var key = issuer.Certificate.GetECDsaPrivateKey()!;
        using var issued = request.Create(
            issuer.Certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(key), _now.AddDays(-2), _now.AddDays(toDays), Guid.NewGuid().ToByteArray());
        return issued.ExportCertificatePem() + "\n";
    }

    public void Dispose() => Certificate.Dispose();
}
