using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Authentication;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3.Authentication;

/// <summary>Finds the caller whose key has signed a request.</summary>
/// <remarks>
/// Unlike the HTTP API, it refuses a bad credential in every mode, because the operator of an S3 server expects its keys to protect it. For the same reason, a
/// key has only the rights of its user in every mode. Safe for concurrent use.
/// </remarks>
internal sealed class S3Authenticator
{
    private static readonly TimeSpan TableRefreshInterval = TimeSpan.FromSeconds(1);

    private readonly IStoreService _store;
    private readonly AccessControl _access;
    private readonly (S3RootKey Key, Caller Caller)? _root;
    private readonly SigningKeys _signingKeys = new();
    private readonly FailureLimiter _limiter;
    private readonly Counter<long> _failures;

    /// <param name="store">The store; not owned.</param>
    /// <param name="rootKey">The key in the settings, if any.</param>
    /// <param name="limiter">The limit on failed authentications.</param>
    /// <param name="meter">The meter of the front; not owned.</param>
    public S3Authenticator(IStoreService store, S3RootKey? rootKey, FailureLimiter limiter, Meter meter)
    {
        _store = store;
        _access = store.Access ?? throw new ArgumentException("The S3 front needs a store with access control.", nameof(store));
        _root = rootKey is null
            ? null
            : (rootKey, Caller.Root(new AccessCredential(rootKey.Id, AccessUser.RootName, CredentialKind.S3Key) { Keyspace = rootKey.Keyspace }));
        _limiter = limiter;
        _failures = meter.CreateCounter<long>("orleansstore.s3.authentication.failures", "{request}", "Requests whose key was not accepted, by error code.");
    }

    /// <summary>Returns the caller. The keyspace of its key is in its credential.</summary>
    /// <param name="http">The request.</param>
    /// <param name="signature">Its signature, if any.</param>
    /// <param name="operation">The name of the operation, for the audit log.</param>
    /// <exception cref="S3Exception">The request is refused.</exception>
    public async ValueTask<Caller> AuthenticateAsync(HttpContext http, RequestSignature? signature, string operation)
    {
        if (signature is null)
        {
            // In the other modes the anonymous user may do everything.
            var anonymous = _access.Authenticator.Anonymous;
            return _access.Mode == AccessMode.On
                ? anonymous
                : throw await ReportAsync(http, operation, anonymous, S3Error.AccessDenied.With("The request is not signed. Sign it with an S3 key."));
        }

        var isLimited = _limiter.IsLimited(http.Connection.RemoteIpAddress);
        var (caller, secret) = _root is { } root && root.Key.Id == signature.KeyId
            ? (root.Caller, root.Key.Secret)
            : await FindUserAsync(signature.KeyId, mayWait: !isLimited, http.RequestAborted);
        var failure = caller is null ? S3Error.InvalidAccessKeyId.With("The access key id is unknown or was revoked.")
            : !signature.Verify(secret, _signingKeys) ? S3Error.SignatureDoesNotMatch.With(
                "The signature does not match. Check the secret key, and that no proxy changes the Host header or the URL.")
            : caller.Rejection is { } rejection ? S3Error.InvalidAccessKeyId.With(rejection)
            : null;
        if (failure is null)
        {
            return caller!;
        }

        // Without the wait, a valid key may have been too new. Its caller must get an error that it retries.
        if (!_limiter.TryCount(http.Connection.RemoteIpAddress) || isLimited)
        {
            failure = S3Error.SlowDown.With($"{failure.Message} Too many bad credentials came from this address, so wait before a retry.");
        }

        throw await ReportAsync(http, operation, Caller.Rejected(failure.Message, caller?.Credential), failure);
    }

    private async ValueTask<(Caller? Caller, string Secret)> FindUserAsync(string id, bool mayWait, CancellationToken cancellationToken)
    {
        // Nothing polls the table in mode off, but a revocation must take effect in every mode.
        var (age, isKnown) = (_access.TableAge ?? TimeSpan.MaxValue, _access.Table.FindCredential(id) is not null);
        if (!isKnown || (_access.Mode != AccessMode.On && age > TableRefreshInterval))
        {
            var refreshing = _access.RefreshAsync();
            if ((isKnown ? age > AccessControl.MaxTableAge : mayWait) && !await refreshing.WaitAsync(cancellationToken))
            {
                throw S3Error.ServiceUnavailable.With("This datacenter cannot reach a majority of the datacenters to check the key. Try another datacenter.");
            }
        }

        var table = _access.Table;
        return table.FindCredential(id) is { Secret: { } secret } key
            ? (_access.Authenticator.Revalidate(Caller.Of(table, table.FindUser(key.UserId)!, key.Info, key.Info.ExpiresAt)), secret.Value)
            : (null, "");
    }

    /// <summary>Counts a refusal, and has the store write it to the audit log.</summary>
    private async Task<S3Exception> ReportAsync(HttpContext http, string operation, Caller caller, S3Exception failure)
    {
        _failures.Add(1, new KeyValuePair<string, object?>("code", failure.Error.Code));
        try
        {
            var context = new RequestContext(TableRefreshInterval, caller) { Address = http.Connection.RemoteIpAddress };
            await _store.RequireAuthenticatedAsync(operation, context, http.RequestAborted);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unauthenticated)
        {
            // This is the expected result. The error of S3 says more.
        }

        return failure;
    }
}
