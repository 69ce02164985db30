namespace OrleansStore.Service.Access.Tables;

/// <summary>A credential as the store keeps it.</summary>
/// <param name="Info">The part that administrators can see.</param>
/// <param name="UserId">The id of its user, so that it never applies to a later user with the same name.</param>
/// <param name="Hash">The hash of the token; null for another kind of credential.</param>
internal sealed record StoredCredential(AccessCredential Info, ulong UserId, TokenHash? Hash)
{
    /// <summary>The secret of an S3 key; null for another kind of credential.</summary>
    public S3Secret? Secret { get; init; }

    /// <summary>The salt of a <see cref="PasswordToken"/>; null for another credential.</summary>
    public byte[]? Salt { get; init; }

    public bool IsLogin => Info.ParentId is not null;

    public bool IsExpired(WallTime now) => Info.ExpiresAt <= now;
}
