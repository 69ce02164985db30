using System.Security.Claims;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Access;

/// <summary>The principal of a request, with the rights that it had when it was authenticated. Immutable.</summary>
/// <remarks>
/// Rights come only from this type, never from claims, so any other principal counts as anonymous. <see cref="Authenticator.Revalidate"/> returns the current
/// state of a caller.
/// </remarks>
internal sealed class Caller : ClaimsPrincipal
{
    /// <summary>The user id of the root token. No stored user has it.</summary>
    public const ulong RootId = ulong.MaxValue;

    private Caller(CallerKind kind, string? name, Grants grants)
        : base(kind is CallerKind.User or CallerKind.Root ? new ClaimsIdentity([new Claim(ClaimTypes.Name, name!)], "OrleansStore") : new ClaimsIdentity())
    {
        (Kind, Name, Grants) = (kind, name, grants);
    }

    public CallerKind Kind { get; }

    /// <summary>The name of the user; null if the credential was not accepted.</summary>
    public string? Name { get; }

    public Grants Grants { get; }

    /// <summary>The id of the user; 0 for a caller that is not authenticated.</summary>
    public ulong UserId { get; private init; }

    /// <summary>The id of the user whose credential has expired; 0 otherwise. A mode that serves the caller keeps its request ids.</summary>
    public ulong ExpiredUserId { get; private init; }

    /// <summary>The stored credential, also if it has expired. Null if there is none.</summary>
    public AccessCredential? Credential { get; private init; }

    /// <summary>The time at which the authentication ends, if it does.</summary>
    public WallTime? ExpiresAt { get; private init; }

    /// <summary>Explains to the caller why its credential was not accepted; null if it was.</summary>
    public string? Rejection { get; private init; }

    /// <summary>The caller that acts on behalf of this user, if any.</summary>
    public Caller? Impersonator { get; private init; }

    /// <summary>The table from which the rights came; null if they came from none.</summary>
    public AccessTable? Table { get; private init; }

    /// <summary>For the root caller, the hash of the token that it presented.</summary>
    public TokenHash RootHash { get; private init; }

    public static Caller Anonymous(AccessTable table) => new(CallerKind.Anonymous, AccessUser.AnonymousName, table.GrantsOf(table.Anonymous)) { Table = table };

    public static Caller Root(TokenHash hash, WallTime? expiresAt) =>
        new(CallerKind.Root, AccessUser.RootName, Grants.All) { UserId = RootId, RootHash = hash, ExpiresAt = expiresAt };

    /// <summary>Returns the root caller for a key in the settings of the process, which is valid until the process ends.</summary>
    public static Caller Root(AccessCredential key) => new(CallerKind.Root, AccessUser.RootName, Grants.All) { UserId = RootId, Credential = key };

    public static Caller Of(AccessTable table, AccessUser user, AccessCredential? credential, WallTime? expiresAt, Caller? impersonator = null) =>
        new(CallerKind.User, user.Name, table.GrantsOf(user))
        {
            UserId = user.Id,
            Credential = credential,
            ExpiresAt = expiresAt,
            Impersonator = impersonator,
            Table = table,
        };

    /// <param name="reason">A sentence for the caller. It must not contain the credential.</param>
    /// <param name="credential">The stored credential, if it is known.</param>
    public static Caller Rejected(string reason, AccessCredential? credential = null) =>
        new(CallerKind.Rejected, null, Grants.None) { Rejection = reason, Credential = credential };

    public static Caller Expired(StoredCredential credential, WallTime time) => new(CallerKind.Rejected, null, Grants.None)
    {
        Rejection = $"The credential expired at {time}.",
        Credential = credential.Info,
        ExpiredUserId = credential.UserId,
    };

    public static Caller Unverified() =>
        Unverified("This datacenter does not know the credential, and cannot reach a majority of the datacenters to look it up. Try another datacenter.");

    /// <param name="reason">Tells the caller why its credential cannot be checked now.</param>
    public static Caller Unverified(string reason) => new(CallerKind.Unverified, null, Grants.None) { Rejection = reason };
}
