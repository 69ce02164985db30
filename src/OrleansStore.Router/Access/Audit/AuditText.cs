using System.Buffers;
using System.Globalization;
using System.Text;

namespace OrleansStore.Service.Access.Audit;

/// <summary>Makes text from callers safe to store and to print.</summary>
/// <remarks>
/// Invalid UTF-8, backslashes and characters that are invisible or move the cursor become <c>\xNN</c> for each byte. Anything that has the format of a token is
/// masked, because callers paste tokens into the wrong field.
/// </remarks>
internal static class AuditText
{
    /// <summary>The length at which names and keys are cut.</summary>
    public const int MaxLength = 256;

    private const string Mask = AccessTokens.Prefix + "***";
    private const char CutMark = '…';

    public static string? Of(string? text, int maxLength = MaxLength) => text is null ? null : Of(Encoding.UTF8.GetBytes(text), maxLength);

    public static string Of(ReadOnlySpan<byte> bytes, int maxLength = MaxLength)
    {
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            var before = text.Length;
            bytes = bytes[AppendNext(text, bytes)..];
            if (text.Length > maxLength)
            {
                text.Length = before;
                return text.Append(CutMark).ToString();
            }
        }

        return text.ToString();
    }

    /// <summary>Returns the longest common prefix of two results of this class. It splits neither a character nor an escape.</summary>
    public static string CommonPrefix(string left, string right)
    {
        var common = left.AsSpan(0, left.AsSpan().CommonPrefixLength(right));
        var end = common.LastIndexOf('\\') is >= 0 and var escape && common.Length - escape < @"\xNN".Length ? escape
            : common is [.., var last] && char.IsHighSurrogate(last) ? common.Length - 1
            : common.Length;
        return left[..end];
    }

    /// <returns>The number of bytes that were consumed.</returns>
    private static int AppendNext(StringBuilder text, ReadOnlySpan<byte> bytes)
    {
        if (StartsWithToken(bytes))
        {
            text.Append(Mask);

            // A stray prefix before a token must not leave the end of that token visible.
            var end = AccessTokens.Length;
            while (end < bytes.Length && (char.IsAsciiLetterOrDigit((char)bytes[end]) || bytes[end] is (byte)'-' or (byte)'_'))
            {
                end++;
            }

            return end;
        }

        if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done && IsPrintable(rune))
        {
            Span<char> characters = stackalloc char[2];
            text.Append(characters[..rune.EncodeToUtf16(characters)]);
            return length;
        }

        foreach (var value in bytes[..length])
        {
            text.Append(CultureInfo.InvariantCulture, $@"\x{value:x2}");
        }

        return length;
    }

    private static bool StartsWithToken(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < AccessTokens.Length || bytes[0] != AccessTokens.Prefix[0])
        {
            return false;
        }

        Span<char> candidate = stackalloc char[AccessTokens.Length];
        Encoding.Latin1.GetChars(bytes[..AccessTokens.Length], candidate);
        return AccessTokens.IsToken(candidate);
    }

    private static bool IsPrintable(Rune rune) => rune.Value != '\\' && Rune.GetUnicodeCategory(rune) is not
        (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
