using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Http.Authentication;

/// <summary>Finds the user of an OpenID token. The signature of a token is verified once, and the result is cached.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class OpenIdLogins : IDisposable
{
    public const int MaxTokenLength = 16 * 1024;

    private const int MaxCachedCharacters = 4 * 1024 * 1024;
    private const int MaxQueuedValidations = 256;

    private static readonly TimeSpan CacheDuration = TimeSpan.FromMinutes(5);

    // Below the default timeout of a request, so that the caller gets the 503.
    private static readonly TimeSpan IssuerTimeout = TimeSpan.FromSeconds(3);

    private static readonly Caller TooLong = Caller.Rejected($"The OpenID token has more than {MaxTokenLength} characters.");
    private static readonly Caller UnknownIssuer = Caller.Rejected("The OpenID token is malformed, or its claim iss names no issuer that the store accepts.");
    private static readonly Caller Busy = Caller.Unverified("Too many OpenID tokens from addresses with failed authentications are waiting. Retry later.");
    private static readonly Caller IssuerDown =
        Caller.Unverified("This datacenter does not know the key of the OpenID token, and cannot fetch the issuer's keys. Its log has the reason.");

    private readonly Authenticator _users;
    private readonly TimeProvider _time;
    private readonly Dictionary<string, Issuer> _issuers = new(StringComparer.Ordinal);
    private readonly MemoryCache _verified = new(new MemoryCacheOptions { SizeLimit = MaxCachedCharacters });

    // Only its signature tells a valid token from a forged one. Limited addresses therefore take turns, and together use at most one processor.
    private readonly ConcurrencyLimiter _limitedTurns = new(new() { PermitLimit = 1, QueueLimit = MaxQueuedValidations });

    public OpenIdLogins(HttpFacadeOptions options, AccessControl access, TimeProvider time, ILogger log)
    {
        (_users, _time) = (access.Authenticator, time);
        foreach (var (index, each) in options.AllOpenIdIssuers.Index())
        {
            var url = IssuerUrl.Normalize(each.Issuer);
            var keys = new IssuerKeys(each, time, log, access.Supervisor.RecordOf(index == 0 ? "openid-keys" : $"openid-keys-{index + 1}"));
            _issuers.Add(url, new Issuer(url, IsDefault: each == options.OpenId, keys, new OpenIdValidator(each, keys)));
        }
    }

    /// <summary>Whether a token has the three parts of a signed JWT. A token of the store has no dot.</summary>
    public static bool IsJwt(ReadOnlySpan<char> token) => token.Count('.') == 2;

    /// <summary>Authenticates the bearer token of a request.</summary>
    /// <param name="http">The request.</param>
    /// <param name="header">Its Authorization header.</param>
    /// <param name="lookup">Whether the client's address may cause waits.</param>
    public ValueTask<Caller> AuthenticateAsync(HttpContext http, string header, TableLookup lookup) =>
        header.Length > MaxTokenLength ? new(TooLong)
        : _verified.Get<Verified>(header) is { HasCurrentKeys: true } known ? known.Subject.FindCallerAsync(_users, lookup, http.RequestAborted)
        : FindIssuer(header) is { } issuer ? VerifyAsync(issuer, http, header, lookup)
        : new(UnknownIssuer);

    public void Dispose()
    {
        foreach (var issuer in _issuers.Values)
        {
            issuer.Keys.Dispose();
            issuer.Validator.Dispose();
        }

        _verified.Dispose();
        _limitedTurns.Dispose();
    }

    /// <summary>Selects an issuer by the unverified claim <c>iss</c>. Its validator checks that claim again, and knows only that issuer's keys.</summary>
    private Issuer? FindIssuer(string header)
    {
        if (_issuers.Count == 1)
        {
            return _issuers.Values.First();
        }

        try
        {
            return new JsonWebToken(header[(header.LastIndexOf(' ') + 1)..]).Issuer is { } url ? _issuers.GetValueOrDefault(IssuerUrl.Normalize(url)) : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private async ValueTask<Caller> VerifyAsync(Issuer issuer, HttpContext http, string header, TableLookup lookup)
    {
        // The keys are read first, so the cache never credits a token to newer keys than those that verified it.
        var keys = issuer.Keys.Current;
        var result = await ValidateAsync(issuer, http, lookup);
        if (result?.Failure is SecurityTokenInvalidSignatureException failure)
        {
            // The issuer may have rotated its keys.
            if (!await RefreshKeysAsync(issuer, http.RequestAborted) && failure is SecurityTokenSignatureKeyNotFoundException)
            {
                return IssuerDown;
            }

            if (issuer.Keys.Current != keys)
            {
                keys = issuer.Keys.Current;
                result = await ValidateAsync(issuer, http, lookup);
            }
        }

        if (result is not { Succeeded: true })
        {
            return result is null ? Busy : Caller.Rejected(issuer.Validator.Describe(result.Failure));
        }

        if (result.Principal.Claims.Where(static claim => claim.Type == "sub").ToList() is not [{ Value: { Length: > 0 } name }]
            || result.Properties?.ExpiresUtc is not { } expiresAt)
        {
            return Caller.Rejected("The OpenID token must have the claims sub and exp.");
        }

        var subject = new VerifiedSubject(new(CredentialKind.OpenId, name, issuer.Url, issuer.IsDefault), expiresAt);
        _verified.Set(header, new Verified(subject, issuer, keys), new MemoryCacheEntryOptions { Size = header.Length, SlidingExpiration = CacheDuration });
        return await subject.FindCallerAsync(_users, lookup, http.RequestAborted);
    }

    /// <summary>Returns null if the address is limited and the queue is full.</summary>
    private async ValueTask<AuthenticateResult?> ValidateAsync(Issuer issuer, HttpContext http, TableLookup lookup)
    {
        using var turn = lookup == TableLookup.NoWait ? await _limitedTurns.AcquireAsync(1, http.RequestAborted) : null;
        return turn is { IsAcquired: false } ? null : await issuer.Validator.ValidateAsync(http);
    }

    private async ValueTask<bool> RefreshKeysAsync(Issuer issuer, CancellationToken cancellationToken)
    {
        try
        {
            return await issuer.Keys.RefreshAsync().WaitAsync(IssuerTimeout, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private sealed record Issuer(string Url, bool IsDefault, IssuerKeys Keys, OpenIdValidator Validator);

    private sealed record Verified(VerifiedSubject Subject, Issuer Issuer, SecurityKey[] Keys)
    {
        public bool HasCurrentKeys => Keys == Issuer.Keys.Current;
    }
}
