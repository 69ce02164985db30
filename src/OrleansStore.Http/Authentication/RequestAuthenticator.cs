using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features.Authentication;
using OrleansStore.Http.Listening;
using OrleansStore.Service.Access;
using OrleansStore.Service.Requests.Access;

namespace OrleansStore.Http.Authentication;

/// <summary>Finds the caller of a request. It refuses nothing, because the mode decides what a caller with a bad credential may do.</summary>
/// <remarks>
/// A request has one credential: its bearer token, else its login cookie, else its client certificate. A bad one never falls back to the next, or a revoked
/// user behind a proxy would get the rights of the proxy's certificate. Safe for concurrent use.
/// </remarks>
internal sealed class RequestAuthenticator : IDisposable
{
    private const string BearerPrefix = "Bearer ";
    private const string OpenIdCredential = "openid";

    private static readonly Caller BadHeader = Caller.Rejected("Send the Authorization header once, with the word Bearer, a space and the token.");
    private static readonly Caller NoLogin = Caller.Rejected("The cookie must hold the token of a login. Send other tokens in the Authorization header.");

    private readonly AccessControl _access;
    private readonly FailureLimiter _limiter;
    private readonly RefusedCredentials _refused = new();
    private readonly CertificateLogins _certificates;
    private readonly OpenIdLogins? _openId;
    private readonly Counter<long> _failures;

    /// <param name="facade">The options, clock and logger.</param>
    /// <param name="access">The access control of the process.</param>
    /// <param name="meter">The meter of the facade; not owned.</param>
    public RequestAuthenticator(FacadeContext facade, AccessControl access, Meter meter)
    {
        _access = access;
        _limiter = facade.Failures;
        _certificates = new CertificateLogins(access.Authenticator, facade.Time);
        _openId = facade.Options.AllOpenIdIssuers.Count > 0 ? new OpenIdLogins(facade.Options, access, facade.Time, facade.Log) : null;
        _failures = meter.CreateCounter<long>(
            "orleansstore.http.authentication.failures", "{request}", "Requests whose credential was not accepted, by credential and result.");
    }

    /// <summary>Sets the caller of an exchange that has a credential. It completes synchronously if the process knows the credential.</summary>
    public ValueTask AuthenticateAsync(Exchange exchange)
    {
        var request = exchange.Http.Request;
        var mayHaveCredential = request.Headers.Authorization.Count > 0 || request.Headers.Cookie.Count > 0 || request.IsHttps;
        exchange.IsPrivate = _access.Mode != AccessMode.Off;
        return mayHaveCredential ? IdentifyAsync(exchange) : default;
    }

    public void Dispose() => _openId?.Dispose();

    private async ValueTask IdentifyAsync(Exchange exchange)
    {
        var http = exchange.Http;

        // The modes off and audit serve a refused caller without a user. A valid but new credential must not end up there, or its retry would have another
        // request id and write twice. Probes never wait, because they have short timeouts.
        var isLimited = _limiter.IsLimited(http.Connection.RemoteIpAddress) && (_access.Mode == AccessMode.On || _refused.Contains(http));
        var lookup = isLimited || exchange.Route.Entry == RouteEntry.Optional ? TableLookup.NoWait : TableLookup.Wait;
        var caller = await FindCallerAsync(http, lookup, out var credential);
        if (caller.Kind == CallerKind.Anonymous)
        {
            return;
        }

        exchange.IsPrivate = true;
        if (caller.Rejection is null)
        {
            exchange.Caller = caller;
            return;
        }

        // An application that embeds the facade has authenticated this request itself, so the credential is one of its own.
        if (_access.Mode != AccessMode.On && http.Features.Get<IHttpAuthenticationFeature>()?.User?.Identity is { IsAuthenticated: true })
        {
            return;
        }

        // The request may be served anyway. RFC 9110, section 11.6.1, allows the challenge in any response, and it makes our client renew its token.
        if (_access.Mode != AccessMode.On && caller.Kind == CallerKind.Rejected && http.Request.Headers.Authorization.Count > 0)
        {
            http.Response.Headers.WWWAuthenticate = "Bearer error=\"invalid_token\"";
        }

        if (lookup == TableLookup.Wait && caller.Kind == CallerKind.Rejected)
        {
            _refused.Add(http);
        }

        // A credential that the table could not confirm may be valid. Counting it would limit every client of a store that starts without a majority.
        // OpenID tokens with unknown keys do count, because each can cause a request to the issuer.
        var isCounted = caller.Kind != CallerKind.Unverified || credential == OpenIdCredential;

        // Without the wait, a valid credential may have been too new. Its caller must get 429 and retry, even if the limit has just ended.
        (exchange.Caller, exchange.HasTooManyFailures) = (caller, isCounted && (!_limiter.TryCount(http.Connection.RemoteIpAddress) || isLimited));
        var result = caller.Kind == CallerKind.Unverified ? "unverified" : exchange.HasTooManyFailures ? "limited" : "rejected";
        _failures.Add(1, new KeyValuePair<string, object?>("credential", credential), new KeyValuePair<string, object?>("result", result));
    }

    private ValueTask<Caller> FindCallerAsync(HttpContext http, TableLookup lookup, out string credential)
    {
        var headers = http.Request.Headers.Authorization;
        credential = "token";
        if (headers is [{ } header] && header.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase))
        {
            var token = header.AsSpan(BearerPrefix.Length).TrimStart(' ');
            if (_openId is null || !OpenIdLogins.IsJwt(token))
            {
                return _access.Authenticator.AuthenticateTokenAsync(token, lookup, http.RequestAborted);
            }

            credential = OpenIdCredential;
            return _openId.AuthenticateAsync(http, header, lookup);
        }

        // An empty token is usually an unset shell variable. Another scheme, such as Basic, may be meant for a proxy, and does not hide other credentials.
        if (headers.Count > 1 || string.Equals(headers, "Bearer", StringComparison.OrdinalIgnoreCase))
        {
            return new(BadHeader);
        }

        if (LoginCookie.Read(http.Request) is { } login)
        {
            credential = "cookie";
            return AuthenticateLoginAsync(http, login, lookup);
        }

        if (http.Features.Get<PresentedCertificate>() is { } certificate)
        {
            credential = "certificate";
            return _certificates.AuthenticateAsync(certificate, lookup, http.RequestAborted);
        }

        return new(headers.Count > 0 ? BadHeader : _access.Authenticator.Anonymous);
    }

    private async ValueTask<Caller> AuthenticateLoginAsync(HttpContext http, string token, TableLookup lookup)
    {
        if (LoginCookie.FindMisuse(http.Request) is { } misuse)
        {
            return Caller.Rejected(misuse);
        }

        var caller = await _access.Authenticator.AuthenticateTokenAsync(token, lookup, http.RequestAborted);
        return caller.Rejection is not null || LoginRequest.IsLogin(caller) ? caller : NoLogin;
    }
}
