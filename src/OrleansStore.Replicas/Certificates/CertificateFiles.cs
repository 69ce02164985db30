using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace OrleansStore.Service.Certificates;

/// <summary>The PEM files of one end of TLS connections.</summary>
/// <param name="CertificatePath">The certificate, followed by any intermediate certificates.</param>
/// <param name="KeyPath">Its unencrypted private key.</param>
/// <param name="AuthorityPath">The authorities that sign the certificates of the other end, or null if those are not checked.</param>
internal sealed record CertificateFiles(string CertificatePath, string KeyPath, string? AuthorityPath)
{
    /// <summary>The size limit of each file. The bundle of all public authorities has about a quarter of it.</summary>
    public const int MaxFileChars = 1024 * 1024;

    private const string Ed25519 = "1.3.101.112";
    private const string Ed448 = "1.3.101.113";

    /// <summary>Reads all files. Callers compare the content, because timestamps do not change when a tool swaps a symbolic link to the folder.</summary>
    /// <exception cref="ArgumentException">A file cannot be read, is too long or ends inside a PEM block.</exception>
    public Content Read() => new(this, ReadText(CertificatePath), ReadText(KeyPath), AuthorityPath is null ? null : ReadText(AuthorityPath));

    /// <summary>Reads a file of certificates.</summary>
    /// <exception cref="ArgumentException">The file cannot be read, or has no valid certificate.</exception>
    public static X509Certificate2Collection ReadCertificates(string path) => Content.ParseCertificates(ReadText(path), path);

    /// <summary>Reads a file of certificates or keys.</summary>
    /// <exception cref="ArgumentException">The file cannot be read, is too long or ends inside a PEM block.</exception>
    public static string ReadText(string path)
    {
        var text = new StringBuilder();
        try
        {
            using var reader = new StreamReader(path, new FileStreamOptions { Share = FileShare.ReadWrite | FileShare.Delete });
            Span<char> buffer = stackalloc char[2048];
            while (text.Length <= MaxFileChars && reader.Read(buffer) is > 0 and var count)
            {
                text.Append(buffer[..count]);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ArgumentException($"Cannot read {path}: {exception.Message}", exception);
        }

        if (text.Length > MaxFileChars)
        {
            throw new ArgumentException($"{path} is longer than {MaxFileChars} characters, so it is not a certificate or key file.");
        }

        // The PEM parser skips a malformed block silently, which would drop an intermediate certificate or an authority.
        var pem = text.ToString();
        var blocks = 0;
        for (var rest = pem.AsSpan(); PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
        {
            blocks++;
        }

        return blocks == pem.AsSpan().Count("-----BEGIN ")
            ? pem
            : throw new ArgumentException(
                $"{path} has a PEM block that is incomplete, damaged or encrypted. Each block needs its own BEGIN and END lines around base64 text.");
    }

    /// <summary>The text of the files at one time.</summary>
    internal sealed class Content(CertificateFiles files, string certificate, string key, string? authorities)
    {
        /// <summary>Identifies the text without retaining the private key.</summary>
        public string Digest { get; } =
            Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{certificate}\0{key}\0{authorities}")));

        /// <exception cref="ArgumentException">A file has invalid content, or the key does not belong to the certificate.</exception>
        public CertificateSet Parse()
        {
            var chain = ParseCertificates(certificate, files.CertificatePath);
            if (chain[0].GetKeyAlgorithm() is Ed25519 or Ed448)
            {
                throw new ArgumentException(
                    $"The certificate in {files.CertificatePath} has an Ed25519 or Ed448 key, which .NET cannot use for TLS. Use an ECDSA or RSA key.");
            }

            var trusted = authorities is null ? [] : ParseCertificates(authorities, files.AuthorityPath!);
            return new CertificateSet(ParseWithKey(), chain, trusted);
        }

        public static X509Certificate2Collection ParseCertificates(string pem, string path)
        {
            var found = new X509Certificate2Collection();
            try
            {
                found.ImportFromPem(pem);
            }
            catch (CryptographicException exception)
            {
                throw new ArgumentException($"{path} has an invalid certificate: {exception.Message}", exception);
            }

            return found.Count > 0 ? found : throw new ArgumentException($"{path} contains no certificate in PEM format (-----BEGIN CERTIFICATE-----).");
        }

        private X509Certificate2 ParseWithKey()
        {
            X509Certificate2 parsed;
            try
            {
                parsed = X509Certificate2.CreateFromPem(certificate, key);
            }
            catch (Exception exception) when (exception is CryptographicException or ArgumentException)
            {
                throw new ArgumentException(
                    key.Contains("ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
                        ? $"The private key in {files.KeyPath} is encrypted. Decrypt it with `openssl pkey`, and protect the file with its permissions."
                        : $"{files.KeyPath} does not contain the private key (PEM) of the first certificate in {files.CertificatePath}.",
                    exception);
            }

            if (!OperatingSystem.IsWindows())
            {
                return parsed;
            }

            // Schannel rejects keys that exist only in memory, such as keys loaded from PEM files.
            using (parsed)
            {
                return X509CertificateLoader.LoadPkcs12(parsed.Export(X509ContentType.Pkcs12), null);
            }
        }
    }
}
