using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Cli.Endpoints;

/// <summary>The headers, login and certificates that a proxy in front of the store requires.</summary>
/// <param name="Headers">Sent with every request.</param>
/// <param name="Authorities">The certificate authorities to trust instead of those of the system, or null to trust those of the system.</param>
/// <param name="Certificate">The client certificate with its intermediate certificates; null for none.</param>
internal sealed record ProxyAccess(
    IReadOnlyDictionary<string, string> Headers, X509Certificate2Collection? Authorities, SslStreamCertificateContext? Certificate)
{
    public static readonly ProxyAccess None = new(new Dictionary<string, string>(), null, null);

    /// <summary>Whether any header or certificate is configured.</summary>
    public bool IsNeeded => Headers.Count > 0 || Authorities is not null || Certificate is not null;

    /// <summary>Reads certificates.</summary>
    /// <param name="authorities">A file in PEM with the authorities; null for those of the system.</param>
    /// <param name="certificate">A file in PEM with the certificate; null for none.</param>
    /// <param name="key">A PEM file with the private key, or null if the key is in the certificate file.</param>
    /// <param name="headers">The headers.</param>
    /// <exception cref="UsageException">A file has invalid content, or a key is given without a certificate.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static ProxyAccess Read(IReadOnlyDictionary<string, string> headers, string? authorities, string? certificate, string? key)
    {
        if (certificate is null && key is not null)
        {
            throw new UsageException("--key can only be used with --cert.");
        }

        try
        {
            X509Certificate2Collection? trusted = null;
            if (authorities is not null)
            {
                trusted = [];
                trusted.ImportFromPemFile(authorities);
                if (trusted.Count == 0)
                {
                    throw new UsageException($"{authorities} contains no certificate in PEM format.");
                }
            }

            return new ProxyAccess(headers, trusted, certificate is null ? null : ReadChain(certificate, key));
        }
        catch (CryptographicException e)
        {
            throw new UsageException($"The certificates cannot be used: {e.Message}", e);
        }
    }

    /// <summary>Whether a header of this name can be added to any request.</summary>
    public static bool IsHeader(string name)
    {
        using var request = new HttpRequestMessage();
        return request.Headers.TryAddWithoutValidation(name, string.Empty);
    }

    /// <summary>Configures the certificates of a handler.</summary>
    public void Configure(SocketsHttpHandler handler)
    {
        if (Authorities is not null)
        {
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.AddRange(Authorities);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        if (Certificate is not null)
        {
            handler.SslOptions.ClientCertificateContext = Certificate;
        }
    }

    /// <summary>Adds the headers to those of a request, or of all requests of a client.</summary>
    public void AddTo(HttpRequestHeaders headers)
    {
        foreach (var (name, value) in Headers)
        {
            headers.TryAddWithoutValidation(name, value);
        }
    }

    private static SslStreamCertificateContext ReadChain(string certificatePath, string? keyPath)
    {
        // The path may be a pipe, which can be read only once.
        var pem = File.ReadAllText(certificatePath);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        var certificate = X509Certificate2.CreateFromPem(pem, keyPath is null ? pem : File.ReadAllText(keyPath));
        if (OperatingSystem.IsWindows())
        {
            // Schannel refuses keys that exist only in memory, as those from PEM files do.
            using var ephemeral = certificate;
            certificate = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        }

        return SslStreamCertificateContext.Create(certificate, chain, offline: true);
    }
}
