using System.Globalization;

namespace OrleansStore.Contract;

/// <summary>The roles to set, add or remove for a user.</summary>
/// <param name="Roles">The names of the roles; none by default.</param>
internal sealed record UserBody(IReadOnlyList<string>? Roles = null);

/// <summary>The roles to add to a user.</summary>
/// <param name="Roles">The names of the roles.</param>
/// <param name="Revoke">Roles to remove in the same step. If one part is refused, nothing changes.</param>
internal sealed record GrantBody(IReadOnlyList<string>? Roles = null, IReadOnlyList<string>? Revoke = null);

/// <summary>A user.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">The id that the store assigned, as 16 hexadecimal digits.</param>
/// <param name="Roles">The names of its roles.</param>
internal sealed record UserAnswer(string Name, string Id, IReadOnlyList<string> Roles)
{
    public static UserAnswer Of(AccessUser user) => new(user.Name, user.Id.ToString("x16", CultureInfo.InvariantCulture), user.Roles);

    /// <exception cref="MalformedJsonException">The id is invalid.</exception>
    public AccessUser ToUser() => ulong.TryParse(Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
        ? new(Name) { Id = id, Roles = [.. Roles] }
        : throw new MalformedJsonException("The id of a user must have 16 hexadecimal digits.", "/id");
}

/// <summary>All users.</summary>
/// <param name="Users">The users by name, including <c>anonymous</c>.</param>
internal sealed record UsersAnswer(IReadOnlyList<UserAnswer> Users);

/// <summary>The rights to set, add or remove for a role.</summary>
/// <param name="Rights">Rights for the whole store: <c>monitor</c>, <c>operate</c>, <c>backup</c>, <c>impersonate</c> or <c>admin</c>.</param>
/// <param name="Rules">Rights for keys and locks.</param>
internal sealed record RoleBody(IReadOnlyList<string>? Rights = null, IReadOnlyList<RuleBody>? Rules = null)
{
    public static RoleBody Of(AccessRole role) => new(AccessNames.Of(role.Rights), [.. role.Rules.Select(RuleBody.Of)]);

    /// <exception cref="MalformedJsonException">A right is unknown, or a rule is invalid.</exception>
    public AccessRole ToRole(string name) => new(name)
    {
        Rights = AccessNames.ParseStoreRights(Rights ?? [], "/rights"),
        Rules = [.. (Rules ?? []).Select(static (rule, index) => rule.ToRule($"/rules/{index}"))],
    };
}

/// <summary>A role.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Rights">Its rights for the whole store.</param>
/// <param name="Rules">Its rights for keys and locks.</param>
internal sealed record RoleAnswer(string Name, IReadOnlyList<string> Rights, IReadOnlyList<RuleBody> Rules)
{
    public static RoleAnswer Of(AccessRole role) => new(role.Name, AccessNames.Of(role.Rights), [.. role.Rules.Select(RuleBody.Of)]);

    /// <summary>Returns the role without the rights that this release does not know.</summary>
    public AccessRole ToRole() => new(Name)
    {
        Rights = AccessNames.ParseStoreRights(Rights, pointer: null),
        Rules = [.. Rules.Select(static rule => rule.ToRule(pointer: null))],
    };
}

/// <summary>All roles.</summary>
/// <param name="Roles">The roles by name, including <c>admin</c>.</param>
internal sealed record RolesAnswer(IReadOnlyList<RoleAnswer> Roles);

/// <summary>A request for a credential.</summary>
/// <param name="User">The name of its user.</param>
/// <param name="Kind"><c>token</c> (the default), <c>openid</c>, <c>certificate</c> or <c>s3</c>.</param>
/// <param name="Subject">For <c>openid</c>, the claim <c>sub</c>. For <c>certificate</c>, the common name.</param>
/// <param name="Ttl">The time until it expires. By default it does not expire.</param>
/// <param name="Description">A note for administrators.</param>
/// <param name="Keyspace">For <c>s3</c>, the keyspace whose files the key sees. The default is <c>default</c>.</param>
/// <param name="Issuer">For <c>openid</c>, the URL of the issuer. The default is the issuer of <c>--oidc-issuer</c>.</param>
internal sealed record CredentialBody(
    string User, string? Kind = null, string? Subject = null, TimeSpan? Ttl = null, string? Description = null, string? Keyspace = null, string? Issuer = null);

/// <summary>A credential.</summary>
/// <param name="Id">Its id, as 16 hexadecimal digits. It is not a secret. For an S3 key it is the access key id.</param>
/// <param name="User">The name of its user.</param>
/// <param name="Kind"><c>token</c>, <c>openid</c>, <c>certificate</c> or <c>s3</c>.</param>
/// <param name="Created">When it was created.</param>
/// <param name="Subject">The OpenID subject or the certificate name.</param>
/// <param name="Description">The administrator's note.</param>
/// <param name="Expires">When it expires, if it does.</param>
/// <param name="Parent">For a login, the id of the credential that was used to log in.</param>
/// <param name="Token">The token, or the secret of an S3 key. Only the response to its creation has it.</param>
/// <param name="Keyspace">The keyspace whose files an S3 key sees.</param>
/// <param name="Issuer">The issuer of the OpenID subject, if the credential names one.</param>
internal sealed record CredentialAnswer(
    string Id, string User, string Kind, WallTime Created, string? Subject = null, string? Description = null, WallTime? Expires = null, string? Parent = null,
    string? Token = null, string? Keyspace = null, string? Issuer = null)
{
    public static CredentialAnswer Of(AccessCredential credential) => new(
        credential.Id, credential.User, AccessNames.Of(credential.Kind), credential.CreatedAt, credential.Subject, credential.Description,
        credential.ExpiresAt, credential.ParentId, Keyspace: credential.Keyspace, Issuer: credential.Issuer);

    /// <summary>Returns the credential. A kind that this release does not know becomes 0.</summary>
    public AccessCredential ToCredential() => new(Id, User, AccessNames.FindKind(Kind).GetValueOrDefault())
    {
        Subject = Subject,
        Issuer = Issuer,
        Description = Description,
        CreatedAt = Created,
        ExpiresAt = Expires,
        ParentId = Parent,
        Keyspace = Keyspace,
    };

    /// <summary>Returns the id. The text of a record would include the token.</summary>
    public override string ToString() => Id;
}

/// <summary>A list of credentials.</summary>
/// <param name="Credentials">The credentials, by user and age.</param>
internal sealed record CredentialsAnswer(IReadOnlyList<CredentialAnswer> Credentials);

/// <summary>The caller and its rights.</summary>
/// <param name="User">The name of its user, <c>anonymous</c> or <c>root</c>.</param>
/// <param name="Mode">The mode that this datacenter obeys: <c>off</c>, <c>audit</c> or <c>on</c>.</param>
/// <param name="Roles">The names of its roles.</param>
/// <param name="Rights">Its rights for the whole store, including those that other rights imply.</param>
/// <param name="Rules">The rules of all its roles.</param>
/// <param name="Credential">The credential that it presented, unless that is the root token.</param>
internal sealed record CallerAnswer(
    string User, string Mode, IReadOnlyList<string> Roles, IReadOnlyList<string> Rights, IReadOnlyList<RuleBody> Rules, CredentialAnswer? Credential = null)
{
    public static CallerAnswer Of(CallerInfo caller) => new(
        caller.User, AccessNames.Of(caller.Mode), caller.Roles, AccessNames.Of(caller.Rights), [.. caller.Rules.Select(RuleBody.Of)],
        caller.Credential is { } credential ? CredentialAnswer.Of(credential) : null);

    /// <summary>Returns the caller. A mode that this release does not know counts as <c>on</c>.</summary>
    public CallerInfo ToCaller() => new(User, AccessNames.FindMode(Mode) ?? AccessMode.On)
    {
        Credential = Credential?.ToCredential(),
        Roles = [.. Roles],
        Rights = AccessNames.ParseStoreRights(Rights, pointer: null),
        Rules = [.. Rules.Select(static rule => rule.ToRule(pointer: null))],
    };
}
