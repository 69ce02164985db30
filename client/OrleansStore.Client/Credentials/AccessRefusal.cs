namespace OrleansStore.Client.Credentials;

/// <summary>Recognizes failures that only a new credential or a grant can end.</summary>
internal static class AccessRefusal
{
    /// <summary>Whether the store refused the credential or a right. A failure of the token provider is transient and does not count.</summary>
    public static bool Is(StoreException failure) => failure is { IsTransient: false, Code: ErrorCode.Unauthenticated or ErrorCode.Forbidden };
}
