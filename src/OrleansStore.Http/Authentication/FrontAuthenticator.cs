using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Listening;
using OrleansStore.Service.Access;

namespace OrleansStore.Http.Authentication;

/// <summary>Finds the caller for a front whose protocol carries a token in its own way. The mode decides what a caller with a bad credential may do.</summary>
/// <remarks>A bad token never falls back to the client certificate, as in <see cref="RequestAuthenticator"/>. Safe for concurrent use.</remarks>
internal sealed class FrontAuthenticator
{
    private readonly AccessControl _access;
    private readonly FailureLimiter _limiter;
    private readonly CertificateLogins _certificates;
    private readonly Counter<long> _failures;

    /// <param name="facade">The store, the clock and the limit on failed authentications.</param>
    /// <param name="protocol">The name of the front in metrics.</param>
    /// <param name="meter">The meter of the front; not owned.</param>
    public FrontAuthenticator(FacadeContext facade, string protocol, Meter meter)
    {
        _access = facade.Store.Access ?? throw new ArgumentException("A front needs a store with access control.", nameof(facade));
        _limiter = facade.Failures;
        _certificates = new CertificateLogins(_access.Authenticator, facade.Time);
        _failures = meter.CreateCounter<long>($"orleansstore.{protocol}.authentication.failures", "{request}", "Requests whose credential was not accepted.");
    }

    public AccessMode Mode => _access.Mode;

    public Caller Anonymous => _access.Authenticator.Anonymous;

    /// <summary>Returns the caller of the token, else that of the client certificate, else the anonymous user.</summary>
    /// <param name="http">The request.</param>
    /// <param name="token">Its token; null or empty if it has none.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the mode is on, and the address has sent too many bad credentials.</exception>
    public ValueTask<Caller> AuthenticateAsync(HttpContext http, string? token)
    {
        var certificate = string.IsNullOrEmpty(token) ? http.Features.Get<PresentedCertificate>() : null;
        return certificate is null && string.IsNullOrEmpty(token) ? new(_access.Authenticator.Anonymous) : IdentifyAsync(http, token, certificate);
    }

    /// <summary>Returns the caller of a user's password, and the token that stands for the password in later requests.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>, from <paramref name="verifier"/>.</exception>
    public async ValueTask<(Caller Caller, string? Token)> LogInAsync(HttpContext http, PasswordVerifier verifier, string user, string password)
    {
        var (stored, isCurrent) = await _access.Authenticator.FindPasswordAsync(user, http.RequestAborted);

        // The clients of an open store may still send the passwords of another system, and must not be slowed down for that.
        var isChecked = stored is not null || (isCurrent && Mode == AccessMode.On);
        if (isChecked && await verifier.VerifyAsync(user, stored, password, http.Connection.RemoteIpAddress, http.RequestAborted) is { } token)
        {
            return (await AuthenticateAsync(http, token), token);
        }

        _failures.Add(1);
        return (isCurrent ? Caller.Rejected("The user name or the password is wrong.", stored?.Info) : Caller.Unverified(), null);
    }

    private async ValueTask<Caller> IdentifyAsync(HttpContext http, string? token, PresentedCertificate? certificate)
    {
        var isLimited = _limiter.IsLimited(http.Connection.RemoteIpAddress);
        var lookup = isLimited ? TableLookup.NoWait : TableLookup.Wait;
        var caller = certificate is null
            ? await _access.Authenticator.AuthenticateTokenAsync(token, lookup, http.RequestAborted)
            : await _certificates.AuthenticateAsync(certificate, lookup, http.RequestAborted);

        // A credential that the table could not confirm may be valid, so it is not counted.
        if (caller.Kind != CallerKind.Rejected)
        {
            return caller;
        }

        _failures.Add(1);

        // Without the wait, a valid credential may have been too new. Its caller must get an error that it retries.
        return (!_limiter.TryCount(http.Connection.RemoteIpAddress) || isLimited) && _access.Mode == AccessMode.On
            ? throw new StoreException(
                ErrorCode.Throttled, $"{caller.Rejection} Too many bad credentials came from this address, so wait before a retry.", isTransient: true)
            : caller;
    }
}
