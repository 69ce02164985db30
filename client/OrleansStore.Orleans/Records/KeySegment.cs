using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Orleans.Records;

/// <summary>Turns names and grain ids of any length and content into distinct parts of a key. The result is part of the stored format.</summary>
/// <remarks>A segment is URL-encoded, so it has no slash that could end it and no brace that could select a bucket.</remarks>
internal static class KeySegment
{
    /// <summary>The longest segment. The longest key has five, and fits <see cref="StoreLimits.MaxKeyBytes"/> even in a namespace.</summary>
    public const int MaxLength = 160;

    // URL encoding never produces this, so a shortened or empty segment differs from every other segment.
    private const string Marker = "~";

    public static string Of(string text) => Of(Encoding.UTF8.GetBytes(text));

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        var text = Escape(bytes);
        if (text.Length is > 0 and <= MaxLength)
        {
            return text;
        }

        var suffix = Marker + (bytes.IsEmpty ? "" : Convert.ToHexString(SHA256.HashData(bytes)).ToLowerInvariant());
        return text[..Math.Min(text.Length, MaxLength - suffix.Length)] + suffix;
    }

    /// <summary>Encodes bytes, which need not be UTF-8, as ASCII text. <see cref="Unescape"/> restores them.</summary>
    public static string Escape(ReadOnlySpan<byte> bytes) => Encoding.ASCII.GetString(WebUtility.UrlEncodeToBytes(bytes.ToArray(), 0, bytes.Length));

    public static byte[] Unescape(string text) => WebUtility.UrlDecodeToBytes(Encoding.ASCII.GetBytes(text), 0, text.Length);
}
