using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using OrleansStore.Service.Certificates;

namespace OrleansStore.Http.Listening;

/// <summary>A feature of a connection whose client has presented a certificate. It is trusted only if <see cref="FindError"/> returns null.</summary>
internal sealed class PresentedCertificate
{
    private readonly RenewableCertificate _server;
    private readonly string? _chainError;
    private readonly string _authorityHash = string.Empty;

    /// <summary>Records the result of the handshake, which disposes of the chain afterwards.</summary>
    public PresentedCertificate(X509Certificate certificate, X509Chain? chain, SslPolicyErrors errors, RenewableCertificate server)
    {
        Certificate = certificate as X509Certificate2 ?? new X509Certificate2(certificate);
        _server = server;
        if (errors != SslPolicyErrors.None || chain is not { ChainElements.Count: > 0 })
        {
            _chainError = Describe(chain?.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, each) => all | each.Status) ?? default);
            return;
        }

        ValidUntil = chain.ChainElements.Min(static each => each.Certificate.NotAfter.ToUniversalTime());
        _authorityHash = CertificateSet.HashOf(chain.ChainElements[^1].Certificate);
    }

    /// <summary>The client's certificate. The connection owns it.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>When the first certificate of a trusted chain expires.</summary>
    public DateTimeOffset ValidUntil { get; }

    /// <summary>Checks the certificate for one request. A connection can outlive its certificate, and the trust in its authority.</summary>
    /// <returns>Null if the certificate is trusted. Otherwise the reason, which contains no text from the client.</returns>
    public string? FindError(DateTimeOffset now) =>
        _chainError
        ?? (now > ValidUntil ? Describe(X509ChainStatusFlags.NotTimeValid)
            : !_server.Current.Trusts(_authorityHash) ? Describe(X509ChainStatusFlags.UntrustedRoot)
            : null);

    private static string Describe(X509ChainStatusFlags status) =>
        (status & (X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain)) != 0
            ? "The client certificate is not signed by an authority in --http-client-authority, or an intermediate certificate is missing."
            : status.HasFlag(X509ChainStatusFlags.NotTimeValid) ? "The client certificate or one of its authorities has expired or is not valid yet."
            : status.HasFlag(X509ChainStatusFlags.NotValidForUsage) ? "The extended key usage of the client certificate does not include clientAuth."
            : $"The client certificate is not valid: {status}.";
}
