using Microsoft.Extensions.Logging;
using OrleansStore.Http.Listening;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Hosting;

/// <summary>The PEM files with which the HTTP API is served over TLS. The server reloads them within seconds of a change.</summary>
/// <param name="CertificatePath">The server's certificate, followed by any intermediate certificates.</param>
/// <param name="KeyPath">Its unencrypted private key. It may be the same file.</param>
public sealed record HttpTlsOptions(string CertificatePath, string KeyPath)
{
    /// <summary>The authorities that sign client certificates. If it is set, clients may present a certificate. Default: none.</summary>
    public string? ClientAuthorityPath { get; init; }

    /// <summary>Whether a handshake fails without a valid client certificate. It needs <see cref="ClientAuthorityPath"/>. Default: false.</summary>
    public bool RequireClientCertificate { get; init; }

    /// <summary>Loads the files and starts to watch them. The caller disposes of the result after its server.</summary>
    /// <exception cref="ArgumentException">The files cannot be used.</exception>
    internal ServerTls Load(string datacenter, ILoggerFactory loggers, TimeProvider time) =>
        new(datacenter, new CertificateFiles(CertificatePath, KeyPath, ClientAuthorityPath), RequireClientCertificate, loggers, time);
}
