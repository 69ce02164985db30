using System.Globalization;
using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Reads JSON responses member by member. Unknown members are skipped, because a later release may add some.</summary>
internal static class JsonFields
{
    private static readonly (string Unit, TimeSpan One)[] Units =
    [
        ("ms", TimeSpan.FromMilliseconds(1)), ("s", TimeSpan.FromSeconds(1)), ("m", TimeSpan.FromMinutes(1)), ("h", TimeSpan.FromHours(1)),
        ("d", TimeSpan.FromDays(1)),
    ];

    /// <summary>Reads the id of a lease.</summary>
    /// <exception cref="FormatException">The text is not a lease id.</exception>
    public static LeaseId Lease(ref Utf8JsonReader reader) =>
        LeaseId.TryParse(Text(ref reader), out var lease) ? lease : throw new FormatException("The answer names a lease that is none.");

    /// <summary>Reads the beginning of an object.</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    /// <exception cref="JsonException">The text is not JSON. All methods of this class can throw this exception.</exception>
    public static void Open(ref Utf8JsonReader reader) => Demand(ref reader, JsonTokenType.StartObject);

    /// <summary>Reads the beginning of an array.</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static void OpenArray(ref Utf8JsonReader reader) => Demand(ref reader, JsonTokenType.StartArray);

    /// <summary>Reads the name of the next member.</summary>
    /// <returns>False at the end of the object.</returns>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static bool Next(ref Utf8JsonReader reader)
    {
        Advance(ref reader);
        return reader.TokenType == JsonTokenType.PropertyName;
    }

    /// <summary>Reads a text.</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static string Text(ref Utf8JsonReader reader)
    {
        Demand(ref reader, JsonTokenType.String);
        return reader.GetString()!;
    }

    /// <summary>Reads a text or null.</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static string? TextOrNull(ref Utf8JsonReader reader)
    {
        Advance(ref reader);
        return reader.TokenType switch
        {
            JsonTokenType.Null => null,
            JsonTokenType.String => reader.GetString(),
            _ => throw Unexpected(ref reader),
        };
    }

    /// <summary>Parses a time.</summary>
    /// <exception cref="FormatException">The text has the wrong format.</exception>
    public static DateTimeOffset ToTime(string text) =>
        WallTime.TryParse(text, out var time)
            ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds)
            : throw new FormatException($"The answer has '{text}' where a time belongs.");

    /// <summary>Parses a duration such as <c>500ms</c>, <c>30s</c>, <c>10m</c>, <c>24h</c> or <c>7d</c>.</summary>
    /// <exception cref="FormatException">The text has the wrong format.</exception>
    public static TimeSpan ToLength(string text)
    {
        foreach (var (unit, one) in Units)
        {
            if (text.EndsWith(unit, StringComparison.Ordinal)
                && int.TryParse(text.AsSpan(0, text.Length - unit.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                return number * one;
            }
        }

        throw new FormatException($"The answer has '{text}' where a length of time belongs.");
    }

    /// <summary>Reads a whole number in [0, <paramref name="max"/>].</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static ulong Number(ref Utf8JsonReader reader, ulong max = ulong.MaxValue)
    {
        Demand(ref reader, JsonTokenType.Number);
        return reader.TryGetUInt64(out var number) && number <= max ? number : throw Unexpected(ref reader);
    }

    /// <summary>Reads a signed 64-bit integer.</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static long Integer(ref Utf8JsonReader reader)
    {
        Demand(ref reader, JsonTokenType.Number);
        return reader.TryGetInt64(out var number) ? number : throw Unexpected(ref reader);
    }

    /// <summary>Reads true or false.</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static bool Boolean(ref Utf8JsonReader reader)
    {
        Advance(ref reader);
        return reader.TokenType is JsonTokenType.True or JsonTokenType.False ? reader.GetBoolean() : throw Unexpected(ref reader);
    }

    /// <summary>Skips a value.</summary>
    /// <exception cref="FormatException">The text ends too early.</exception>
    public static void Skip(ref Utf8JsonReader reader)
    {
        Advance(ref reader);
        reader.Skip();
    }

    /// <summary>Reads the next token.</summary>
    /// <exception cref="FormatException">The text ends too early.</exception>
    public static void Advance(ref Utf8JsonReader reader)
    {
        if (!reader.Read())
        {
            throw new FormatException("The answer ends too early.");
        }
    }

    /// <summary>Creates the exception for an unexpected token.</summary>
    public static FormatException Unexpected(ref Utf8JsonReader reader) =>
        new($"The answer has an unexpected {reader.TokenType} at byte {reader.TokenStartIndex}.");

    private static void Demand(ref Utf8JsonReader reader, JsonTokenType type)
    {
        Advance(ref reader);
        if (reader.TokenType != type)
        {
            throw Unexpected(ref reader);
        }
    }
}
