namespace OrleansStore.Service.Access;

/// <summary>The root token of a process and the logins with it. They live in memory, so that they work without a majority.</summary>
/// <remarks>A login ends when the root token is replaced or removed. Safe for concurrent use.</remarks>
internal sealed class RootLogins(IRootTokenSource? source)
{
    private readonly Lock _lock = new();

    // Oldest first. Replaced as a whole, and never changed.
    private volatile Login[] _logins = [];

    /// <summary>Returns the root caller if the hash belongs to the root token or to a login with it.</summary>
    public Caller? Find(TokenHash hash, WallTime now)
    {
        if (source?.Hash is not { } root)
        {
            return null;
        }

        if (hash == root)
        {
            return Caller.Root(hash, expiresAt: null);
        }

        foreach (var login in _logins)
        {
            if (login.Hash == hash && login.Root == root && login.ExpiresAt > now)
            {
                return Caller.Root(hash, login.ExpiresAt);
            }
        }

        return null;
    }

    public void Reload() => source?.Reload();

    /// <summary>Adds a login for a caller that has the root token.</summary>
    public void Add(Caller root, TokenHash hash, WallTime expiresAt)
    {
        lock (_lock)
        {
            _logins = [.. _logins.TakeLast(AccessLimits.MaxLoginsPerUser - 1), new Login(hash, root.RootHash, expiresAt)];
        }
    }

    public void Remove(TokenHash hash)
    {
        lock (_lock)
        {
            _logins = Array.FindAll(_logins, login => login.Hash != hash);
        }
    }

    private sealed record Login(TokenHash Hash, TokenHash Root, WallTime ExpiresAt);
}
