using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Keys;

/// <summary>Converts keys to and from text. Keys are arbitrary bytes, so the text is percent-encoded.</summary>
internal static class KeyText
{
    /// <summary>Reads a key.</summary>
    /// <param name="text">Percent-encoded, or base64 or base64url.</param>
    /// <param name="isBase64">Whether the text is base64 or base64url.</param>
    /// <exception cref="UsageException">The text is not a valid key.</exception>
    public static StoreKey Parse(string text, bool isBase64 = false)
    {
        var bytes = isBase64 ? DecodeBase64(text) : Decode(text);
        return bytes.Length switch
        {
            0 => throw new UsageException("A key must have at least one byte."),
            > StoreLimits.MaxKeyBytes => throw new UsageException($"The key has {bytes.Length} bytes; at most {StoreLimits.MaxKeyBytes} are allowed."),
            _ => new StoreKey(NamespaceId.Default, bytes),
        };
    }

    /// <summary>Decodes percent-encoded text. Each escape is one byte, and every other character stands for its UTF-8 bytes.</summary>
    /// <exception cref="UsageException">An escape is malformed.</exception>
    public static byte[] Decode(string text) => PercentEncoding.Unescape<byte>(Encoding.UTF8.GetBytes(text))
        ?? throw new UsageException($"'{text}' has a % that is not followed by two hexadecimal digits. Write a percent sign as %25.");

    /// <summary>Reads base64, of either alphabet, padded or not.</summary>
    /// <exception cref="UsageException">The text is not base64.</exception>
    public static byte[] DecodeBase64(string text)
    {
        try
        {
            return Base64Url.DecodeFromChars(text.Replace('+', '-').Replace('/', '_'));
        }
        catch (FormatException e)
        {
            throw new UsageException($"'{text}' is not base64.", e);
        }
    }

    /// <summary>Encodes a key for JSON and URLs. Everything except the slash and the unreserved characters of RFC 3986 is escaped.</summary>
    public static string Encode(StoreKey key) => Encode(key.Bytes.Span);

    /// <inheritdoc cref="Encode(StoreKey)"/>
    public static string Encode(ReadOnlySpan<byte> bytes) => PercentEncoding.Encode(bytes);

    /// <summary>Encodes a key for display, leaving visible characters unescaped. <see cref="Parse"/> reads the result.</summary>
    public static string Show(StoreKey key) => Show(key.Bytes.Span);

    /// <inheritdoc cref="Show(StoreKey)"/>
    public static string Show(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            var isCharacter = Rune.DecodeFromUtf8(bytes, out var character, out var length) == OperationStatus.Done;
            text.Append(isCharacter && IsVisible(character) ? character.ToString() : Encode(bytes[..length]));
            bytes = bytes[length..];
        }

        return text.ToString();
    }

    // Characters that are invisible, or change the direction of text, could make one key look like another.
    private static bool IsVisible(Rune character) => character.IsAscii
        ? character.Value is > ' ' and <= '~' and not '%'
        : Rune.GetUnicodeCategory(character) is not (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate
            or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned
            or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator)
            && !IsIgnorable(character.Value);

    // The Unicode Default_Ignorable_Code_Point characters that the categories above let through (joiners, Hangul and Khmer fillers, variation selectors), and
    // the blank Braille pattern.
    private static bool IsIgnorable(int character) =>
        character is 0x034F or 0x115F or 0x1160 or 0x17B4 or 0x17B5 or (>= 0x180B and <= 0x180F) or 0x2800 or 0x3164
            or (>= 0xFE00 and <= 0xFE0F) or 0xFFA0 or (>= 0xE0000 and <= 0xE0FFF);
}
