namespace OrleansStore.Client;

/// <summary>Describes a new credential. The default is a token that does not expire.</summary>
public sealed record CredentialOptions
{
    /// <summary>The kind. Default <see cref="CredentialKind.Token"/>.</summary>
    public CredentialKind Kind { get; init; } = CredentialKind.Token;

    /// <summary>The claim <c>sub</c> of an OpenID token, or the common name of a certificate. It must be null for another kind.</summary>
    public string? Subject { get; init; }

    /// <summary>The URL of the issuer of an OpenID subject; null for the issuer of <c>--oidc-issuer</c>. It must be null for another kind.</summary>
    public string? Issuer { get; init; }

    /// <summary>The keyspace whose files an S3 key sees; null for the default keyspace. It must be null for another kind.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The time until the credential expires, at least 1 s; null if it does not expire.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>A note for administrators, of up to <see cref="AccessLimits.MaxTextLength"/> characters, or null.</summary>
    public string? Description { get; init; }
}
