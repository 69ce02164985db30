namespace OrleansStore.Service.Access;

/// <summary>Provides the hash of the root token of a process. Safe for concurrent use.</summary>
internal interface IRootTokenSource
{
    /// <summary>The hash, or null if the process has no root token. It is read for every request with a token, so it comes from memory.</summary>
    TokenHash? Hash { get; }

    /// <summary>Updates <see cref="Hash"/> before an unknown token is refused, so that a new root token works at once.</summary>
    void Reload();
}
