using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Datacenters.Links;

/// <summary>The files that a datacenter's credentials are read from.</summary>
/// <param name="CertificatePath">The certificate, PEM, followed by intermediate ones if there are any.</param>
/// <param name="KeyPath">Its private key, PEM.</param>
/// <param name="AuthorityPath">The trusted certificate authorities, PEM.</param>
internal sealed record PeerCertificateFiles(string CertificatePath, string KeyPath, string AuthorityPath)
{
    /// <summary>Returns a digest of the file contents. Timestamps and symbolic links are unreliable, because many tools replace the whole directory.</summary>
    /// <exception cref="ArgumentException">A file cannot be read.</exception>
    public string ReadDigest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            foreach (var path in new[] { CertificatePath, KeyPath, AuthorityPath })
            {
                hash.AppendData(File.ReadAllBytes(path));
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(exception);
        }

        return Convert.ToHexString(hash.GetHashAndReset());
    }

    /// <summary>Reads the certificates.</summary>
    /// <exception cref="ArgumentException">A file cannot be read, or its content is invalid.</exception>
    public (X509Certificate2 Certificate, X509Certificate2Collection Chain, X509Certificate2Collection Authorities) Read()
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(CertificatePath);
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPemFile(AuthorityPath);
            return (ReadCertificate(), chain, authorities);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw Unreadable(exception);
        }
    }

    private ArgumentException Unreadable(Exception exception) =>
        new($"Cannot read the certificate {CertificatePath}, its key {KeyPath} or its authorities {AuthorityPath}: {exception.Message}", exception);

    private X509Certificate2 ReadCertificate()
    {
        var certificate = X509Certificate2.CreateFromPemFile(CertificatePath, KeyPath);
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        // Schannel rejects keys that exist only in memory, such as keys loaded from PEM files.
        using (certificate)
        {
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
        }
    }
}
