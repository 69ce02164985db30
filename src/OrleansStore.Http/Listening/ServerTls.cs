using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using OrleansStore.Service;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Listening;

/// <summary>Serves an endpoint over TLS, with HTTP/1.1 and HTTP/2. Each handshake uses the newest valid content of the certificate files.</summary>
/// <remarks>Sessions are not resumed while client certificates are accepted, because only a full handshake has the intermediate certificates.</remarks>
internal sealed partial class ServerTls : IDisposable
{
    /// <summary>How often the files are read. Handshakes never read them.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);
    private static readonly CertificateUse Use = new("HTTP", "OrleansStore.Http.Tls", "orleansstore.http.certificate_left", CheckInterval);

    private readonly RenewableCertificate _certificate;
    private readonly ConcurrentDictionary<ConnectionContext, PresentedCertificate> _clients = new();
    private readonly bool _requiresClientCertificate;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly ITimer _supervising;

    /// <summary>Loads the files and starts to watch them.</summary>
    /// <exception cref="ArgumentException">The files cannot be used.</exception>
    public ServerTls(string datacenter, CertificateFiles files, bool requiresClientCertificate, ILoggerFactory loggers, TimeProvider time)
    {
        if (requiresClientCertificate && files.AuthorityPath is null)
        {
            throw new ArgumentException("Client certificates can be required only together with the authorities that sign them.");
        }

        (_requiresClientCertificate, _logger, _time) = (requiresClientCertificate, loggers.CreateLogger("OrleansStore.Http"), time);
        _certificate = new RenewableCertificate(datacenter, Use, files, loaded => RequireServerRole(loaded, files.CertificatePath));
        _certificate.Watch(_logger, time);
        _supervising = time.CreateTimer(_ => SuperviseClients(), null, CheckInterval, CheckInterval);
    }

    /// <summary>Shows the certificate in the status of its datacenter.</summary>
    public void ReportTo(IStoreService store)
    {
        if (store.Access is { Certificates: var inventory } access)
        {
            (inventory.RequiresClientCertificate, inventory.Http) = (_requiresClientCertificate, _certificate);
            if (inventory.FindOpenAccess(access.Mode) is { } warning)
            {
                LogWarning(_logger, warning.Text);
            }
        }
    }

    public void Protect(ListenOptions endpoint)
    {
        endpoint.Use(next => connection => ServeAsync(connection, next));
        endpoint.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = context => ValueTask.FromResult(CreateOptions(context.Connection)),
            HandshakeTimeout = HandshakeTimeout,
        });
        endpoint.Use(next => connection => Http2Input.ServeAsync(connection, next));
    }

    public void Dispose()
    {
        _supervising.Dispose();
        _certificate.Dispose();
    }

    [LoggerMessage(6033, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    private static void RequireServerRole(CertificateSet certificates, string path)
    {
        if (!certificates.HasRole(CertificateSet.ServerRole))
        {
            throw new ArgumentException($"Clients would reject the certificate in {path}, because its extended key usage does not include serverAuth.");
        }
    }

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        try
        {
            await PlainTextNotice.ServeAsync(connection, next, HandshakeTimeout);
        }
        finally
        {
            _clients.TryRemove(connection, out _);
        }
    }

    private void SuperviseClients()
    {
        foreach (var (connection, presented) in _clients)
        {
            presented.Supervise(connection, _time.GetUtcNow());
        }
    }

    // A failed handshake cannot carry a reason. So unless certificates are required, authentication reads the verdict and answers 401 instead.
    private bool Admit(ConnectionContext connection, X509Certificate? certificate, X509Chain? chain)
    {
        if (certificate is null)
        {
            return !_requiresClientCertificate;
        }

        var presented = new PresentedCertificate(certificate, chain, _certificate);
        connection.Features.Set(presented);
        _clients[connection] = presented;
        return !_requiresClientCertificate || presented.FindError(_time.GetUtcNow()) is null;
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
            options.RemoteCertificateValidationCallback = (_, certificate, chain, _) => Admit(connection, certificate, chain);
        }

        return options;
    }
}
