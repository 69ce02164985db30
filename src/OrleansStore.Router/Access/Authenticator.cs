using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Access;

/// <summary>Finds the caller to which a credential belongs.</summary>
/// <remarks>
/// It refuses no request: a bad credential gives a caller of the kind <see cref="CallerKind.Rejected"/>, and the mode decides what that caller may do. A known
/// credential is found without waiting. Safe for concurrent use.
/// <para>Without a majority, an unknown token gets 503 within half a second. Clients would otherwise time out, and their handshakes would delay the
/// recovery.</para>
/// </remarks>
internal sealed class Authenticator(TableFollower follower, RootLogins root, Func<WallTime> wall)
{
    private const string UnknownToken = "The token is unknown or was revoked.";

    private static readonly Caller Malformed = Caller.Rejected(
        $"The token is malformed. A token of this store starts with {AccessTokens.Prefix} and has {AccessTokens.Length} characters.");

    private volatile CallerCache _cache = new(AccessTable.Empty);

    /// <summary>The caller without a credential.</summary>
    public Caller Anonymous => Cache.Anonymous;

    private CallerCache Cache
    {
        get
        {
            var (cache, table) = (_cache, follower.Current.Table);
            return cache.Table == table ? cache : _cache = new CallerCache(table);
        }
    }

    /// <summary>Authenticates a token that the store issued, or the root token.</summary>
    public ValueTask<Caller> AuthenticateTokenAsync(ReadOnlySpan<char> token, CancellationToken cancellationToken) =>
        AuthenticateTokenAsync(token, TableLookup.Wait, cancellationToken);

    /// <inheritdoc cref="AuthenticateTokenAsync(ReadOnlySpan{char}, CancellationToken)"/>
    public ValueTask<Caller> AuthenticateTokenAsync(ReadOnlySpan<char> token, TableLookup lookup, CancellationToken cancellationToken)
    {
        if (!AccessTokens.IsToken(token))
        {
            return new(Malformed);
        }

        var hash = TokenHash.Of(token);
        return FindToken(hash) is { } known ? new(known)
            : lookup == TableLookup.NoWait ? new(RejectAndRefresh(UnknownToken))
            : AuthenticateUnknownAsync(hash, cancellationToken);
    }

    /// <summary>Finds the user of an OpenID subject or a certificate name that the front has verified.</summary>
    /// <param name="name">The subject or name.</param>
    /// <param name="expiresAt">The end of the validity of the OpenID token or the certificate.</param>
    /// <param name="lookup">How to treat a subject that the table does not have.</param>
    /// <param name="cancellationToken">Cancels the wait for a refresh.</param>
    public async ValueTask<Caller> AuthenticateSubjectAsync(SubjectName name, WallTime? expiresAt, TableLookup lookup, CancellationToken cancellationToken)
    {
        var noun = name.Kind == CredentialKind.OpenId ? "OpenID subject" : "certificate name";
        if (name.Subject.Length > AccessLimits.MaxTextLength)
        {
            return Caller.Rejected($"The {noun} has more than {AccessLimits.MaxTextLength} characters.");
        }

        var origin = name.Issuer is null ? string.Empty : $" of the issuer {name.Issuer}";
        var rejection = $"No user has the {noun} '{name.Subject}'{origin}. An administrator must add it.";
        return Find() ?? (lookup == TableLookup.NoWait ? RejectAndRefresh(rejection) : await FindAfterRefreshAsync(Find, rejection, cancellationToken));

        Caller? Find() => Cache is var cache && name.FindIn(cache.Table) is { } found ? CallerOf(cache, found, expiresAt) : null;
    }

    /// <summary>Finds the password of a user after a refresh, because another datacenter may have changed it a moment ago.</summary>
    /// <returns>The credential, if there is one, and whether the refresh succeeded.</returns>
    public async ValueTask<(StoredCredential? Password, bool IsCurrent)> FindPasswordAsync(string user, CancellationToken cancellationToken)
    {
        var isCurrent = await follower.RefreshForLookupAsync(cancellationToken);
        var table = follower.Current.Table;
        return (table.FindUser(user) is { } found ? table.FindPassword(found.Id) : null, isCurrent);
    }

    /// <summary>Returns the caller for a user on whose behalf another caller acts.</summary>
    /// <returns>The user; the caller itself if it lacks the right <see cref="StoreRights.Impersonate"/>.</returns>
    public async ValueTask<Caller> ImpersonateAsync(Caller caller, string user, CancellationToken cancellationToken)
    {
        if (!caller.Grants.Has(StoreRights.Impersonate))
        {
            return caller;
        }

        return Find() ?? await FindAfterRefreshAsync(Find, "The user on whose behalf the call is made does not exist.", cancellationToken);

        Caller? Find() => follower.Current.Table is var table && table.FindUser(user) is { Id: not 0 } found
            ? Caller.Of(table, found, caller.Credential, caller.ExpiresAt, caller)
            : null;
    }

    /// <summary>Returns the caller as it is now, by the current table, root token and time. It returns the same object if nothing has changed.</summary>
    public Caller Revalidate(ClaimsPrincipal principal)
    {
        if (principal is not Caller { Kind: not CallerKind.Anonymous } caller)
        {
            return Anonymous;
        }

        if (caller is { Kind: CallerKind.Root, Credential: null })
        {
            return root.Find(caller.RootHash, wall()) is null ? Caller.Rejected("The root token was removed or replaced, or the login has ended.") : caller;
        }

        if (caller.Kind != CallerKind.User)
        {
            return caller;
        }

        var cache = Cache;
        if (caller.Impersonator is { } impersonator)
        {
            return RevalidateImpersonation(cache.Table, caller, Revalidate(impersonator));
        }

        return caller.Table == cache.Table && !(caller.ExpiresAt is { } end && end <= wall()) ? caller
            : cache.Table.FindCredential(caller.Credential!.Id) is { } credential ? CallerOf(cache, credential, caller.ExpiresAt)
            : Caller.Rejected("The credential was revoked.", caller.Credential);
    }

    private static Caller RevalidateImpersonation(AccessTable table, Caller caller, Caller impersonator) =>
        impersonator.Rejection is not null ? impersonator
        : !impersonator.Grants.Has(StoreRights.Impersonate) ? Caller.Rejected("The right to act on behalf of other users was revoked.", caller.Credential)
        : caller.Table == table ? caller
        : table.FindUser(caller.UserId) is { } user ? Caller.Of(table, user, caller.Credential, caller.ExpiresAt, impersonator)
        : Caller.Rejected("The user on whose behalf the call is made was deleted.", caller.Credential);

    private Caller? FindToken(TokenHash hash)
    {
        var cache = Cache;
        return cache.Table.FindToken(hash) is { } credential ? CallerOf(cache, credential, expiresAt: null) : root.Find(hash, wall());
    }

    private async ValueTask<Caller> AuthenticateUnknownAsync(TokenHash hash, CancellationToken cancellationToken)
    {
        // The root token must not wait for the table, because it has to work without a majority.
        root.Reload();
        return root.Find(hash, wall()) ?? await FindAfterRefreshAsync(() => FindToken(hash), UnknownToken, cancellationToken);
    }

    // Another datacenter may have created the credential a moment ago.
    private async ValueTask<Caller> FindAfterRefreshAsync(Func<Caller?> find, string rejection, CancellationToken cancellationToken)
    {
        var isCurrent = await follower.RefreshForLookupAsync(cancellationToken);
        return find() ?? (isCurrent ? Caller.Rejected(rejection) : Caller.Unverified());
    }

    // The refresh lets a retry with a new credential succeed, also in mode off, in which nothing polls the table.
    private Caller RejectAndRefresh(string rejection)
    {
        _ = follower.RefreshAsync(isUrgent: false);

        // A process that has no table yet, or cannot refresh it, does not know that the credential is bad.
        return follower.HasFailed || follower.Current.ConfirmedAt is null ? Caller.Unverified() : Caller.Rejected(rejection);
    }

    private Caller CallerOf(CallerCache cache, StoredCredential credential, WallTime? expiresAt)
    {
        var info = credential.Info;
        var end = expiresAt is null || info.ExpiresAt < expiresAt ? info.ExpiresAt : expiresAt;
        if (end is { } time && time <= wall())
        {
            return Caller.Expired(credential, time);
        }

        return end == info.ExpiresAt ? cache.Of(credential) : Caller.Of(cache.Table, cache.Table.FindUser(credential.UserId)!, info, end);
    }

    /// <summary>The callers of one table, so that a request with a known token allocates none.</summary>
    private sealed class CallerCache(AccessTable table)
    {
        private ImmutableSortedDictionary<string, Caller> _byCredential = ImmutableSortedDictionary.Create<string, Caller>(StringComparer.Ordinal);

        public AccessTable Table => table;

        public Caller Anonymous { get; } = Caller.Anonymous(table);

        public Caller Of(StoredCredential credential)
        {
            var info = credential.Info;
            if (!Volatile.Read(ref _byCredential).TryGetValue(info.Id, out var caller))
            {
                caller = Caller.Of(table, table.FindUser(credential.UserId)!, info, info.ExpiresAt);
                ImmutableInterlocked.Update(ref _byCredential, static (all, added) => all.SetItem(added.Credential!.Id, added), caller);
            }

            return caller;
        }
    }
}
