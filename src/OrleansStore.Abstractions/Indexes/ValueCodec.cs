using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansStore.Indexes;

/// <summary>Turns JSON values into bytes that sort as the values do. This is a stored format, which must not depend on the runtime.</summary>
/// <remarks>
/// <code>
/// null     1
/// others   2 | body, which has no zero byte
/// text     UTF-8, with 0 and 1 written as 1 1 and 1 2
/// number   zero: o | positive: p, decimal exponent + 500, a dot, the significant digits | negative: n, the nines' complement of the same, ~
/// time     its ticks in UTC as a number; a duration likewise
/// </code>
/// </remarks>
internal static partial class ValueCodec
{
    public const byte NullTag = 1;
    public const byte ValueTag = 2;

    private const int ExponentBias = 500;
    private const int HashBytes = 16;

    // A member keeps this much however long the earlier ones are.
    private const int MinBodyBytes = 64;

    private static readonly byte[] Null = [NullTag];

    /// <summary>Returns null if the value is not of this kind. The result must not be modified.</summary>
    public static byte[]? TryEncode(JsonElement value, ValueKind kind, bool ignoresCase) => value.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined
        ? Null
        : BodyOf(value, kind) is { } body ? EncodeText(body, ignoresCase && kind == ValueKind.Text) : null;

    /// <summary>Encodes a text, number or boolean with a tag of its own for each, so that only values of one JSON type are equal. It is never stored.</summary>
    public static byte[]? TryEncodeWithType(JsonElement value, bool ignoresCase)
    {
        var kind = KindOf(value);
        var encoded = TryEncode(value, kind, ignoresCase);
        if (encoded is [ValueTag, ..])
        {
            encoded[0] += (byte)(kind - ValueKind.Text);
        }

        return encoded;
    }

    /// <summary>Returns the kind that has the JSON type of a value.</summary>
    public static ValueKind KindOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number => ValueKind.Number,
        JsonValueKind.True or JsonValueKind.False => ValueKind.Boolean,
        _ => ValueKind.Text,
    };

    public static byte[] EncodeText(string text, bool ignoresCase)
    {
        text = (ignoresCase ? CaseFolding.Fold(text) : text).Replace("\u0001", "\u0001\u0002", StringComparison.Ordinal)
            .Replace("\0", "\u0001\u0001", StringComparison.Ordinal);
        var bytes = new byte[1 + Encoding.UTF8.GetByteCount(text)];
        bytes[0] = ValueTag;
        Encoding.UTF8.GetBytes(text, bytes.AsSpan(1));
        return bytes;
    }

    public static bool AreEqual(JsonElement left, JsonElement right, ValueKind kind, bool ignoresCase) =>
        TryEncode(left, kind, ignoresCase).AsSpan().SequenceEqual(TryEncode(right, kind, ignoresCase));

    /// <summary>Returns the length up to which a value that follows others in an entry keeps its exact order.</summary>
    public static int RoomAfter(ReadOnlySpan<byte> earlier) =>
        1 + Math.Max(MinBodyBytes, IndexLimits.MaxValueBytes - earlier.Length + (2 * earlier.Count((byte)0)));

    /// <summary>Appends a value and a zero byte to those of an entry. One that is too long is cut and followed by its hash, so equality stays exact.</summary>
    public static byte[] Append(ReadOnlySpan<byte> earlier, byte[] value) => RoomAfter(earlier) is var room && value.Length <= room
        ? [.. earlier, .. value, 0]
        : [.. earlier, .. value.AsSpan(0, room), .. Encoding.ASCII.GetBytes(Convert.ToHexString(SHA256.HashData(value), 0, HashBytes)), 0];

    private static string? BodyOf(JsonElement value, ValueKind kind) => (kind, value.ValueKind) switch
    {
        (ValueKind.Boolean, JsonValueKind.False) => "f",
        (ValueKind.Boolean, JsonValueKind.True) => "t",
        (ValueKind.Number, JsonValueKind.Number) => TryEncodeNumber(value.GetRawText()),
        _ => DocumentJson.TryGetText(value) is not { } text ? null : kind switch
        {
            ValueKind.Text => text,
            ValueKind.Number => TryEncodeNumber(text),
            ValueKind.Time => TryEncodeTicks(TimeText.ParseInstant(text)),
            ValueKind.Duration => TryEncodeTicks(TimeText.ParseDuration(text) ?? TimeText.ParseUnits(text)),
            ValueKind.Guid when GuidText().IsMatch(text) => CaseFolding.Fold(text),
            _ => null,
        },
    };

    private static string? TryEncodeTicks(long? ticks) => ticks is { } number ? TryEncodeNumber(number.ToString(CultureInfo.InvariantCulture)) : null;

    // No precision is lost, and all types of numbers compare with each other.
    private static string? TryEncodeNumber(ReadOnlySpan<char> text)
    {
        if (!Number().IsMatch(text))
        {
            return null;
        }

        var (isNegative, power) = (text[0] == '-', 0);
        if (text.IndexOfAny('e', 'E') is >= 0 and var mark)
        {
            power = int.Parse(text[(mark + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
            text = text[..mark];
        }

        text = text.TrimStart('-');
        var point = text.IndexOf('.') is >= 0 and var at ? at : text.Length;
        var fraction = text[Math.Min(point + 1, text.Length)..];
        var digits = string.Concat(text[..point], fraction).AsSpan().TrimStart('0');
        var exponent = ExponentBias + digits.Length - fraction.Length - 1 + power;
        if (digits.IsEmpty || exponent is < 0 or > 999)
        {
            return digits.IsEmpty ? "o" : null;
        }

        var positive = string.Create(CultureInfo.InvariantCulture, $"p{exponent:D3}.{digits.TrimEnd('0')}");
        return isNegative ? $"n{string.Concat(positive.Skip(1).Select(static digit => digit == '.' ? digit : (char)('9' - digit + '0')))}~" : positive;
    }

    [GeneratedRegex(@"\A-?[0-9]+(?:\.[0-9]+)?(?:[eE][-+]?[0-9]{1,4})?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"\A[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}\z")]
    private static partial Regex GuidText();
}
