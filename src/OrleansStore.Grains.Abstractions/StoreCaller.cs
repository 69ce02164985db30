using System.Security.Claims;
using System.Text;

namespace OrleansStore.Grains.Abstractions;

/// <summary>The identity on whose behalf the store is called. It flows with grain calls through any number of grains, until it is set again.</summary>
/// <remarks>
/// The name counts only if the call has a token with the right <see cref="StoreRights.Impersonate"/>. The call then has the rights of the user with this name.
/// Every client of a grain can set it, so a grain that holds such a token must set the name itself, from an identity that it has verified.
/// </remarks>
public static class StoreCaller
{
    /// <summary>The longest name, in bytes of UTF-8.</summary>
    public const int MaxNameBytes = 1024;

    /// <summary>The longest authentication type, in bytes of UTF-8.</summary>
    public const int MaxAuthenticationTypeBytes = 256;

    private const string NameKey = "orleansstore.caller";
    private const string AuthenticationTypeKey = "orleansstore.authentication";

    /// <summary>The caller of the current call. It has no name if none was set.</summary>
    public static ClaimsPrincipal Current =>
        Name is { } name
            ? new ClaimsPrincipal(new ClaimsIdentity(
                [new Claim(ClaimsIdentity.DefaultNameClaimType, name)], RequestContext.Get(AuthenticationTypeKey) as string))
            : Anonymous;

    /// <summary>The name of the caller of the current call; null if none was set.</summary>
    internal static string? Name => RequestContext.Get(NameKey) as string;

    private static ClaimsPrincipal Anonymous { get; } = new(new ClaimsIdentity());

    /// <summary>Sets the caller for all subsequent calls that the current method makes.</summary>
    /// <param name="name">Its name; not empty.</param>
    /// <param name="authenticationType">How it was authenticated, as in <see cref="ClaimsIdentity.AuthenticationType"/>; not empty.</param>
    /// <exception cref="ArgumentException">A text is empty or too long.</exception>
    public static void Set(string name, string authenticationType)
    {
        Check(name, MaxNameBytes);
        Check(authenticationType, MaxAuthenticationTypeBytes);
        RequestContext.Set(NameKey, name);
        RequestContext.Set(AuthenticationTypeKey, authenticationType);
    }

    private static void Check(string text, int maxBytes, [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(text))] string? parameter = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(text, parameter);
        if (Encoding.UTF8.GetByteCount(text) is var bytes && bytes > maxBytes)
        {
            throw new ArgumentException($"The text has {bytes} bytes; at most {maxBytes} are allowed.", parameter);
        }
    }
}
