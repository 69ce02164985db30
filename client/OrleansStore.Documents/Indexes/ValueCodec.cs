using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansStore.Documents.Names;

namespace OrleansStore.Documents.Indexes;

/// <summary>The kind of value of an indexed member. The names are stored.</summary>
internal enum ValueKind
{
    Text = 1,
    Number = 2,
    Boolean = 3,
    Time = 4,
    Duration = 5,
    Guid = 6,
}

/// <summary>Turns JSON values into parts of keys that sort as the values do. This is a stored format.</summary>
internal static partial class ValueCodec
{
    /// <summary>Follows each value. It sorts before every character of a value, so a text sorts before its extensions.</summary>
    public const string Separator = "#";

    /// <summary>Stands for null. It sorts before the separator, and so before the empty text.</summary>
    public const string Null = "!";

    private const int ExponentBias = 500;

    /// <summary>Returns null if the value is not of this kind.</summary>
    public static string? TryEncode(JsonElement value, ValueKind kind, bool ignoreCase) => (kind, value.ValueKind) switch
    {
        (_, JsonValueKind.Null or JsonValueKind.Undefined) => Null,
        (ValueKind.Boolean, JsonValueKind.False) => "false",
        (ValueKind.Boolean, JsonValueKind.True) => "true",
        (ValueKind.Number, JsonValueKind.Number) => TryEncodeNumber(value.GetRawText()),
        (_, JsonValueKind.String) => TryGetText(value) is not { } text ? null : kind switch
        {
            ValueKind.Text => EncodeText(text, ignoreCase),
            ValueKind.Number => TryEncodeNumber(text),
            ValueKind.Time => TryEncodeTime(value),
            ValueKind.Duration when TimeSpan.TryParseExact(text, "c", CultureInfo.InvariantCulture, out var duration) =>
                TryEncodeNumber(duration.Ticks.ToString(CultureInfo.InvariantCulture)),
            ValueKind.Guid when value.TryGetGuid(out var guid) => guid.ToString("D"),
            _ => null,
        },
        _ => null,
    };

    // Upper case first, so that letters with two lower-case forms, such as sigma, end up the same.
    public static string EncodeText(string text, bool ignoreCase) => KeyText.Encode(ignoreCase ? text.ToUpperInvariant().ToLowerInvariant() : text);

    /// <summary>
    /// Zero is <c>o</c>. A positive number is <c>p</c>, its decimal exponent plus 500, a dot and its significant digits, so 42 is <c>p501.42</c>. A negative
    /// number is <c>n</c>, the nines' complement of the same, and <c>~</c>. No precision is lost, and all types of numbers compare with each other.
    /// </summary>
    private static string? TryEncodeNumber(string text)
    {
        if (Number().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var digits = (parts[2].Value + parts[3].Value).TrimStart('0');
        if (digits.Length == 0)
        {
            return "o";
        }

        var exponent = ExponentBias + digits.Length - parts[3].Length - 1 + (parts[4].Success ? int.Parse(parts[4].Value, CultureInfo.InvariantCulture) : 0);
        var magnitude = string.Create(CultureInfo.InvariantCulture, $"{exponent:D3}.{digits.TrimEnd('0')}");
        return exponent is < 0 or > 999 ? null
            : parts[1].Length == 0 ? "p" + magnitude
            : $"n{string.Concat(magnitude.Select(static digit => digit == '.' ? digit : (char)('9' - digit + '0')))}~";
    }

    // A time without an offset counts as UTC, so that the key does not depend on the time zone of the writer.
    private static string? TryEncodeTime(JsonElement value) =>
        (value.TryGetDateTime(out var plain) && plain.Kind == DateTimeKind.Unspecified ? plain
            : value.TryGetDateTimeOffset(out var instant) ? instant.UtcDateTime
            : (DateTime?)null)?.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", CultureInfo.InvariantCulture);

    private static string? TryGetText(JsonElement value)
    {
        try
        {
            return value.GetString();
        }
        catch (InvalidOperationException)
        {
            // The string is not valid Unicode.
            return null;
        }
    }

    [GeneratedRegex(@"\A(-?)([0-9]+)(?:\.([0-9]+))?(?:[eE]([-+]?[0-9]{1,4}))?\z")]
    private static partial Regex Number();
}
