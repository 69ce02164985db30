using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Listening;

/// <summary>Serves an endpoint over TLS, with HTTP/1.1 and HTTP/2. Each handshake uses the newest valid content of the certificate files.</summary>
internal sealed class ServerTls : IDisposable
{
    /// <summary>How often the files are read. Handshakes never read them.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);
    private static readonly CertificateUse Use = new("HTTP", "OrleansStore.Http.Tls", "orleansstore.http.certificate_left", CheckInterval);

    private readonly RenewableCertificate _certificate;

    /// <summary>Loads the files and starts to watch them.</summary>
    /// <exception cref="ArgumentException">The files cannot be used.</exception>
    public ServerTls(string datacenter, CertificateFiles files, ILoggerFactory loggers, TimeProvider time)
    {
        _certificate = new RenewableCertificate(datacenter, Use, files, loaded => RequireServerRole(loaded.Certificate, files.CertificatePath));
        _certificate.Watch(loggers.CreateLogger("OrleansStore.Http"), time);
    }

    public void Protect(ListenOptions endpoint)
    {
        endpoint.Use(next => connection => PlainTextNotice.ServeAsync(connection, next, HandshakeTimeout));
        endpoint.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = context => ValueTask.FromResult(CreateOptions(context.Connection)),
            HandshakeTimeout = HandshakeTimeout,
        });
    }

    public void Dispose() => _certificate.Dispose();

    private static void RequireServerRole(X509Certificate2 certificate, string path)
    {
        if (certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is { } usage
            && usage.EnhancedKeyUsages[CertificateSet.ServerRole] is null)
        {
            throw new ArgumentException($"Clients would reject the certificate in {path}, because its extended key usage does not include serverAuth.");
        }
    }

    private SslServerAuthenticationOptions CreateOptions(ConnectionContext connection)
    {
        var current = _certificate.Current;
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = current.Context,
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            AllowRenegotiation = false,
        };
        if (current.HasAuthorities)
        {
            options.ClientCertificateRequired = true;
            options.CertificateChainPolicy = current.CreatePolicy(CertificateSet.ClientRole);

            // A resumed session does not repeat the client's intermediate certificates, so its chain could not be built.
            options.AllowTlsResume = false;

#pragma warning disable CA5359 // A failed handshake cannot carry a reason. Authentication reads the verdict and answers 401 instead.
            options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                if (certificate is not null)
                {
                    connection.Features.Set(new PresentedCertificate(certificate, chain, errors, _certificate));
                }

                return true;
            };
#pragma warning restore CA5359
        }

        return options;
    }
}
