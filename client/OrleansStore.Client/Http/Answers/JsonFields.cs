using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Reads the responses of the hot paths member by member. Unknown members are skipped, because a later release may add some.</summary>
internal static class JsonFields
{
    /// <summary>Reads the id of a lease.</summary>
    /// <exception cref="FormatException">The text is not a lease id.</exception>
    public static LeaseId Lease(ref Utf8JsonReader reader) =>
        LeaseId.TryParse(Text(ref reader), out var lease) ? lease : throw new FormatException("The response has an invalid lease id.");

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
        WallTime.TryParse(text, out var time) ? time.ToOffset() : throw new FormatException($"The response has '{text}', but a time is expected.");

    /// <summary>Reads a whole number in [0, <paramref name="max"/>].</summary>
    /// <exception cref="FormatException">The expected token is missing or invalid.</exception>
    public static ulong Number(ref Utf8JsonReader reader, ulong max = ulong.MaxValue)
    {
        Demand(ref reader, JsonTokenType.Number);
        return reader.TryGetUInt64(out var number) && number <= max ? number : throw Unexpected(ref reader);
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
            throw new FormatException("The response ends too early.");
        }
    }

    /// <summary>Creates the exception for an unexpected token.</summary>
    public static FormatException Unexpected(ref Utf8JsonReader reader) =>
        new($"The response has an unexpected {reader.TokenType} at byte {reader.TokenStartIndex}.");

    private static void Demand(ref Utf8JsonReader reader, JsonTokenType type)
    {
        Advance(ref reader);
        if (reader.TokenType != type)
        {
            throw Unexpected(ref reader);
        }
    }
}
