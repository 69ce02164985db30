using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Cli.Certificates;

/// <summary>The content of a certificate's two files.</summary>
internal sealed class PemPair(X509Certificate2 certificate, ECDsa key)
{
    public string Certificate { get; } = certificate.ExportCertificatePem() + "\n";

    public string Key { get; } = key.ExportPkcs8PrivateKeyPem() + "\n";
}
