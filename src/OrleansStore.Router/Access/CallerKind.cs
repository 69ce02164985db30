namespace OrleansStore.Service.Access;

/// <summary>The result of authentication.</summary>
internal enum CallerKind
{
    /// <summary>The caller presented no credential.</summary>
    Anonymous = 1,

    /// <summary>The caller presented a valid credential of a user.</summary>
    User = 2,

    /// <summary>The caller presented the root token, or the token of a login with it.</summary>
    Root = 3,

    /// <summary>The credential is malformed, unknown, expired or revoked.</summary>
    Rejected = 4,

    /// <summary>The credential is unknown here, but the table could not be refreshed, so it may be valid.</summary>
    Unverified = 5,
}
