namespace OrleansStore.Client.Http.Requests;

/// <summary>Targets of requests for locks.</summary>
internal static class LockTarget
{
    private const string Path = "/v1/locks/";

    /// <summary>Returns the target of a lock. Slashes in the name are escaped, because more path segments may follow.</summary>
    public static string Of(StoreKey name) => Path + KeyTarget.Encode(name.Bytes).Replace("/", "%2F", StringComparison.Ordinal);

    /// <summary>The target of a lock with its holder's token.</summary>
    /// <param name="token">The token.</param>
    /// <param name="action">The path that follows the name.</param>
    public static string Of(LockToken token, string action = "") => $"{Of(token.Name)}{action}?lock={token}";
}
