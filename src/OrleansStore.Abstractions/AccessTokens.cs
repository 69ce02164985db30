using System.Buffers;
using System.Buffers.Text;
using System.Security.Cryptography;

namespace OrleansStore;

/// <summary>The format of the tokens that the store issues: <c>ost_</c> and 256 random bits in URL-safe Base64.</summary>
/// <remarks>The fixed prefix lets secret scanners find a token, and tells it from an OpenID token.</remarks>
internal static class AccessTokens
{
    public const string Prefix = "ost_";
    public const int Length = 47;

    private const int SecretBytes = 32;

    private static readonly SearchValues<char> Alphabet = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");

    public static string Create() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Whether a text has the format of a token.</summary>
    public static bool IsToken(ReadOnlySpan<char> text) =>
        text.Length == Length && text.StartsWith(Prefix, StringComparison.Ordinal) && !text.ContainsAnyExcept(Alphabet);
}
