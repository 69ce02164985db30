namespace OrleansStore;

/// <summary>Describes a credential of a user. It contains no secret.</summary>
/// <param name="Id">The random id that the store assigned: 16 hexadecimal digits.</param>
/// <param name="User">The name of the user.</param>
/// <param name="Kind">The kind.</param>
public sealed record AccessCredential(string Id, string User, CredentialKind Kind)
{
    /// <summary>The OpenID subject or the certificate name; null for another kind.</summary>
    public string? Subject { get; init; }

    /// <summary>The URL of the issuer of an OpenID subject, without a trailing slash; null for the default issuer, and for another kind.</summary>
    public string? Issuer { get; init; }

    /// <summary>The keyspace whose files an S3 key sees; null for another kind.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The administrator's note about the credential, or null.</summary>
    public string? Description { get; init; }

    /// <summary>The time of creation.</summary>
    public WallTime CreatedAt { get; init; }

    /// <summary>The time from which the store refuses the credential; null if it does not expire.</summary>
    public WallTime? ExpiresAt { get; init; }

    /// <summary>For the token of a login, the id of the credential that was used to log in. The login ends with that credential.</summary>
    public string? ParentId { get; init; }
}
