using System.Buffers;
using System.Numerics;
using System.Text;

namespace OrleansStore.Contract;

/// <summary>The text of a key in paths, queries and JSON: each escape is one byte, and every other character stands for itself.</summary>
/// <remarks>
/// Decoding accepts all printable ASCII characters except <c>?</c>, <c>#</c> and the space, which end a path. Encoding escapes everything except the slash and
/// the unreserved characters of RFC 3986, so the text can be used unchanged in a path or a query.
/// </remarks>
internal static class PercentEncoding
{
    private const int HexDigitsPerByte = 2;

    private static readonly SearchValues<char> Readable = SearchValues.Create(
        [.. Enumerable.Range('!', '~' - '!' + 1).Select(c => (char)c).Where(c => c is not ('?' or '#'))]);

    private static readonly SearchValues<byte> Unreserved = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~/"u8);

    private static ReadOnlySpan<byte> HexDigits => "0123456789ABCDEF"u8;

    /// <summary>Whether the encoded text differs from the bytes.</summary>
    public static bool NeedsEscapes(ReadOnlySpan<byte> bytes) => bytes.ContainsAnyExcept(Unreserved);

    /// <summary>Decodes a text.</summary>
    /// <param name="text">The text.</param>
    /// <param name="maxBytes">The most bytes to decode.</param>
    /// <param name="bytes">A new array with the decoded bytes, if the result is <see cref="PercentDecoding.Decoded"/>.</param>
    public static PercentDecoding Decode(ReadOnlySpan<char> text, int maxBytes, out byte[] bytes)
    {
        var isReadable = !text.ContainsAnyExcept(Readable);
        var decoded = isReadable ? Unescape(text) : null;
        bytes = decoded is not null && decoded.Length <= maxBytes ? decoded : [];
        return !isReadable ? PercentDecoding.BadCharacter
            : decoded is null ? PercentDecoding.BadEscape
            : decoded.Length > maxBytes ? PercentDecoding.TooLong
            : PercentDecoding.Decoded;
    }

    /// <summary>Returns the error message for a text that <see cref="Decode"/> refused.</summary>
    /// <param name="failure">The result of decoding.</param>
    /// <param name="name">What the text is, such as "key".</param>
    /// <param name="maxBytes">The limit that was passed to <see cref="Decode"/>.</param>
    public static string Describe(PercentDecoding failure, string name, int maxBytes) => failure switch
    {
        PercentDecoding.BadEscape => $"The {name} has a percent sign without two hexadecimal digits after it. Write a percent sign as %25.",
        PercentDecoding.BadCharacter => $"The {name} has a character that must be percent-encoded.",
        _ => $"The {name} is longer than {maxBytes} bytes.",
    };

    /// <summary>Replaces each escape by its byte, and keeps all other bytes.</summary>
    /// <typeparam name="T"><see cref="byte"/>, or <see cref="char"/> for ASCII text.</typeparam>
    /// <returns>A new array, or null if a percent sign is not followed by two hexadecimal digits.</returns>
    public static byte[]? Unescape<T>(ReadOnlySpan<T> text)
        where T : unmanaged, IBinaryInteger<T>
    {
        var bytes = new byte[Math.Max(0, text.Length - (HexDigitsPerByte * text.Count(T.CreateTruncating('%'))))];
        var at = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            var value = int.CreateTruncating(text[at++]);
            if (value == '%')
            {
                value = at + HexDigitsPerByte <= text.Length ? (HexValue(text[at++]) << 4) | HexValue(text[at++]) : -1;
            }

            if (value < 0)
            {
                return null;
            }

            bytes[i] = (byte)value;
        }

        // The length assumes whole escapes. If one is cut short, some text is left over.
        return at == text.Length ? bytes : null;
    }

    /// <summary>Encodes bytes.</summary>
    public static string Encode(ReadOnlySpan<byte> bytes) => string.Create(EncodedLength(bytes), bytes, static (text, bytes) => Escape(bytes, text));

    /// <summary>Encodes bytes as ASCII.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="destination">At least three times as long.</param>
    /// <returns>How many bytes were written.</returns>
    public static int Encode(ReadOnlySpan<byte> bytes, Span<byte> destination) =>
        !bytes.ContainsAnyExcept(Unreserved) && bytes.TryCopyTo(destination) ? bytes.Length : Escape(bytes, destination);

    /// <summary>Returns the number of characters that encode the bytes.</summary>
    public static int EncodedLength(ReadOnlySpan<byte> bytes) => bytes.Length + (HexDigitsPerByte * (bytes.Length - UnreservedCount(bytes)));

    /// <summary>Encodes a name as one segment of a path, which no proxy can take for several or for a dot segment.</summary>
    public static string EncodeSegment(string text) => text is "." or ".."
        ? text.Replace(".", "%2E", StringComparison.Ordinal)
        : Encode(Encoding.UTF8.GetBytes(text)).Replace("/", "%2F", StringComparison.Ordinal);

    /// <summary>Encodes bytes into a buffer of at least <see cref="EncodedLength"/> elements, and returns how many it wrote.</summary>
    /// <typeparam name="T"><see cref="byte"/> or <see cref="char"/>.</typeparam>
    public static int Escape<T>(ReadOnlySpan<byte> bytes, Span<T> destination)
        where T : unmanaged, IBinaryInteger<T>
    {
        var written = 0;
        foreach (var b in bytes)
        {
            if (Unreserved.Contains(b))
            {
                destination[written++] = T.CreateTruncating(b);
                continue;
            }

            destination[written++] = T.CreateTruncating('%');
            destination[written++] = T.CreateTruncating(HexDigits[b >> 4]);
            destination[written++] = T.CreateTruncating(HexDigits[b & 0xF]);
        }

        return written;
    }

    private static int UnreservedCount(ReadOnlySpan<byte> bytes) => bytes.ContainsAnyExcept(Unreserved) ? bytes.CountAny(Unreserved) : bytes.Length;

    // Returns -1 for a character that is not a hexadecimal digit.
    private static int HexValue<T>(T digit)
        where T : unmanaged, IBinaryInteger<T> => int.CreateTruncating(digit) switch
        {
            >= '0' and <= '9' and var c => c - '0',
            >= 'A' and <= 'F' and var c => c - 'A' + 10,
            >= 'a' and <= 'f' and var c => c - 'a' + 10,
            _ => -1,
        };
}
