using OrleansStore.Service.Access;

namespace OrleansStore.Http.Authentication;

/// <summary>The subject of an OpenID token or the name in a certificate, after its signature was verified. It remembers its user between requests.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class VerifiedSubject(SubjectName name, DateTimeOffset expiresAt)
{
    private readonly WallTime _expiresAt = new(expiresAt.ToUnixTimeMilliseconds());
    private volatile Caller? _caller;

    /// <summary>Returns the caller by the current table and time.</summary>
    /// <param name="users">Finds the user.</param>
    /// <param name="lookup">How to treat a subject that the table does not have.</param>
    /// <param name="cancellationToken">Cancels the wait for a refresh.</param>
    public async ValueTask<Caller> FindCallerAsync(Authenticator users, TableLookup lookup, CancellationToken cancellationToken) =>
        _caller = _caller is { Kind: CallerKind.User } known && users.Revalidate(known) == known
            ? known
            : await users.AuthenticateSubjectAsync(name, _expiresAt, lookup, cancellationToken);
}
