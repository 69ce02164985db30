using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Listening;

/// <summary>A feature of a connection whose client has presented a certificate. It is trusted only if <see cref="FindError"/> returns null.</summary>
/// <remarks>A client can present another certificate only on a new connection, so this one is closed when the trust ends. Safe for concurrent use.</remarks>
internal sealed class PresentedCertificate
{
    // New requests move to a new connection this long before the expiry, so that none of them is refused.
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly RenewableCertificate _server;
    private readonly byte[][] _chain;
    private CertificateSet? _checkedWith;
    private X509ChainStatusFlags _status;
    private DateTimeOffset? _validUntil;
    private volatile bool _wasRefused;

    /// <summary>Copies the chain of a handshake, which disposes of it afterwards.</summary>
    public PresentedCertificate(X509Certificate certificate, X509Chain? chain, RenewableCertificate server)
    {
        Certificate = certificate as X509Certificate2 ?? new X509Certificate2(certificate);
        _server = server;
        _chain = [Certificate.RawData, .. chain?.ChainElements.Skip(1).Select(static each => each.Certificate.RawData) ?? []];
    }

    /// <summary>The client's certificate. The connection owns it.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>When the first certificate of the chain expires; null if the chain has never been trusted.</summary>
    public DateTimeOffset? ValidUntil
    {
        get
        {
            lock (_lock)
            {
                return _validUntil;
            }
        }
    }

    /// <summary>Checks the certificate for one request. The chain is validated again if the server's files have changed.</summary>
    /// <returns>Null if the certificate is trusted. Otherwise the reason, which contains no text from the client.</returns>
    public string? FindError(DateTimeOffset now)
    {
        lock (_lock)
        {
            if (_server.Current is var current && current != _checkedWith)
            {
                Validate(current, now);
            }

            return _status != X509ChainStatusFlags.NoError ? Describe(_status) : now > _validUntil ? Describe(X509ChainStatusFlags.NotTimeValid) : null;
        }
    }

    /// <summary>Notes that a request has relied on the certificate in vain.</summary>
    public void MarkRefused() => _wasRefused = true;

    /// <summary>Closes the connection if the client should present a new certificate.</summary>
    public void Supervise(ConnectionContext connection, DateTimeOffset now)
    {
        var end = ValidUntil;
        if (end is not null && FindError(now) is { } error)
        {
            // Clients resume their streams after a broken connection, but give up after a refusal.
            connection.Abort(new ConnectionAbortedException(error));
        }
        else if (_wasRefused || end - now < DrainTime)
        {
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }
    }

    private void Validate(CertificateSet server, DateTimeOffset now)
    {
        var chain = Array.ConvertAll(_chain, X509CertificateLoader.LoadCertificate);
        try
        {
            (_status, var end) = TrustAnchors.Verify(chain, server.CreatePolicy(CertificateSet.ClientRole), now);

            // The end never moves later, because running requests have been admitted with it.
            _validUntil = _status != X509ChainStatusFlags.NoError || _validUntil < end ? _validUntil : end;
        }
        catch (CryptographicException)
        {
            // The platform cannot process this chain, so the client is refused.
            _status = X509ChainStatusFlags.InvalidExtension;
        }

        Array.ForEach(chain, static each => each.Dispose());
        _checkedWith = server;
    }

    private static string Describe(X509ChainStatusFlags status) =>
        (status & (X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain)) != 0
            ? "The client certificate is not signed by an authority in --http-client-authority, or an intermediate certificate is missing."
            : status.HasFlag(X509ChainStatusFlags.NotTimeValid) ? "The client certificate or one of its authorities has expired or is not valid yet."
            : status.HasFlag(X509ChainStatusFlags.NotValidForUsage) ? "The extended key usage of the client certificate does not include clientAuth."
            : $"The client certificate is not valid: {status}.";
}
