namespace OrleansStore.Service.Access.Changes;

/// <summary>Describes a credential to create.</summary>
/// <param name="User">The name of its user.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Subject">The OpenID subject or certificate name; null for another kind.</param>
/// <param name="TimeToLive">The time until it expires; null if it does not.</param>
/// <param name="Description">The administrator's note, or null.</param>
/// <param name="Keyspace">The keyspace of an S3 key; null for the default one, and for another kind.</param>
/// <param name="Issuer">The issuer of an OpenID subject; null for the default one, and for another kind.</param>
internal sealed record CredentialSpec(
    string User, CredentialKind Kind = CredentialKind.Token, string? Subject = null, TimeSpan? TimeToLive = null, string? Description = null,
    string? Keyspace = null, string? Issuer = null);
