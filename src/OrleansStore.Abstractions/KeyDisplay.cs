using System.Buffers;
using System.Globalization;
using System.Text;

namespace OrleansStore;

/// <summary>Formats keys for <see cref="StoreKey.ToString"/>.</summary>
internal static class KeyDisplay
{
    public static string Format(StoreKey key)
    {
        var text = new StringBuilder(key.Bytes.Length);
        if (key.Namespace != NamespaceId.Default)
        {
            text.Append(CultureInfo.InvariantCulture, $@"\#{key.Namespace}:");
        }

        var rest = key.Bytes.Span;
        while (!rest.IsEmpty)
        {
            var isText = Rune.DecodeFromUtf8(rest, out var rune, out var length) == OperationStatus.Done;
            if (isText && !Rune.IsControl(rune) && !LooksLikeEscape(rest))
            {
                text.Append(rune);
            }
            else
            {
                foreach (var value in rest[..length])
                {
                    text.Append(CultureInfo.InvariantCulture, $@"\x{value:x2}");
                }
            }

            rest = rest[length..];
        }

        return text.ToString();
    }

    private static bool LooksLikeEscape(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [(byte)'\\', (byte)'#', ..] => true,
        [(byte)'\\', (byte)'x', var high, var low, ..] => char.IsAsciiHexDigit((char)high) && char.IsAsciiHexDigit((char)low),
        _ => false,
    };
}
