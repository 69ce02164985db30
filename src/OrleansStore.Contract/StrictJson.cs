using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;

namespace OrleansStore.Contract;

/// <summary>A strict JSON reader that tracks its location. Each method throws <see cref="MalformedJsonException"/> for unexpected input.</summary>
/// <remarks>It rejects comments, trailing commas, unknown or repeated members, and anything after the value.</remarks>
internal ref struct StrictJson
{
    public const int DefaultDepth = 8;

    private const int MaxQuotedNameLength = 40;

    private readonly List<string> _path = [];
    private Utf8JsonReader _reader;

    /// <summary>Begins to read.</summary>
    /// <param name="json">The text; UTF-8.</param>
    /// <param name="maxDepth">The deepest nesting that is allowed.</param>
    public StrictJson(ReadOnlySpan<byte> json, int maxDepth = DefaultDepth)
    {
        _reader = Utf8.IsValid(json)
            ? new Utf8JsonReader(Utf8Text.WithoutMark(json), new JsonReaderOptions { MaxDepth = maxDepth })
            : throw new MalformedJsonException("The text is not UTF-8. Encode it as UTF-8, and not as UTF-16 or in a code page.");
        Advance();
    }

    /// <summary>Whether a declared member that is null counts as omitted. Generated clients send null for members that are not set.</summary>
    public bool OmitsNulls { get; init; }

    /// <summary>The type of the current value.</summary>
    public readonly JsonTokenType TokenType => _reader.TokenType;

    private readonly string Pointer => _path.Count == 0 ? string.Empty : "/" + string.Join('/', _path);

    /// <summary>Creates an exception for the current location.</summary>
    public readonly MalformedJsonException Error(string message, ErrorCode code = ErrorCode.BadRequest) => new(message, Pointer) { Code = code };

    /// <summary>Enters an object.</summary>
    /// <returns>The names of the members already seen, to be passed to <see cref="TryReadName"/>.</returns>
    public readonly HashSet<string> StartObject() =>
        TokenType == JsonTokenType.StartObject ? new HashSet<string>(StringComparer.Ordinal) : throw Error("The value must be an object.");

    /// <summary>Moves to the value of the next member of an object.</summary>
    /// <param name="seen">The names already seen.</param>
    /// <param name="known">The names allowed; empty for a map, which may have any names.</param>
    /// <param name="name">The member's name, if the result is true.</param>
    /// <param name="keptNull">The member for which null is a value despite <see cref="OmitsNulls"/>, if there is one.</param>
    /// <returns>False at the end of the object.</returns>
    public bool TryReadName(HashSet<string> seen, ReadOnlySpan<string> known, out string name, string? keptNull = null)
    {
        for (var isFirst = seen.Count == 0; MoveNext(isFirst); isFirst = false)
        {
            name = ReadText();
            _path.Add(known.Contains(name) ? name
                : known.IsEmpty ? Shorten(name).Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal)
                : throw Error($"The member '{Shorten(name)}' is unknown. Use {string.Join(", ", known.ToArray())}."));
            if (seen.Contains(name))
            {
                throw Error($"The member '{Shorten(name)}' is given twice.");
            }

            Advance();
            if (!OmitsNulls || TokenType != JsonTokenType.Null || known.IsEmpty || name == keptNull)
            {
                return seen.Add(name);
            }
        }

        name = string.Empty;
        return false;
    }

    /// <summary>Moves to an element of an array. For index 0, the current value must be the array.</summary>
    /// <param name="index">The index of the element.</param>
    /// <param name="max">The most elements allowed.</param>
    /// <returns>False at the end of the array.</returns>
    public bool TryReadElement(int index, int max)
    {
        if (index == 0 && TokenType != JsonTokenType.StartArray)
        {
            throw Error("The value must be an array.");
        }

        if (!MoveNext(isFirst: index == 0))
        {
            return false;
        }

        _path.Add(index.ToString(CultureInfo.InvariantCulture));
        return index < max ? true : throw Error($"The array has too many elements. At most {max} are allowed here.");
    }

    /// <summary>Returns the current string or name.</summary>
    public readonly string ReadText()
    {
        try
        {
            return TokenType is JsonTokenType.String or JsonTokenType.PropertyName ? _reader.GetString()! : throw Error("The value must be a string.");
        }
        catch (InvalidOperationException)
        {
            throw Error("The text is not JSON: a string has an escape for an unpaired surrogate.");
        }
    }

    /// <summary>Parses the current string with a method of <see cref="ValueText"/>, or one that behaves like them.</summary>
    public readonly T ReadText<T>(Func<string, T> parse)
    {
        try
        {
            return parse(ReadText());
        }
        catch (MalformedJsonException e)
        {
            throw e.At(Pointer);
        }
    }

    /// <summary>Returns the current value as a whole number in [<paramref name="min"/>, <paramref name="max"/>].</summary>
    public readonly ulong ReadNumber(ulong min = 0, ulong max = ulong.MaxValue) =>
        TokenType == JsonTokenType.Number && _reader.TryGetUInt64(out var number) && number >= min && number <= max
            ? number
            : throw Error($"The value must be a whole number from {min} to {max}.");

    public readonly long ReadInteger() =>
        TokenType == JsonTokenType.Number && _reader.TryGetInt64(out var number) ? number : throw Error("The value must be a signed 64-bit integer.");

    public readonly bool ReadBoolean() =>
        TokenType is JsonTokenType.True or JsonTokenType.False ? _reader.GetBoolean() : throw Error("The value must be true or false.");

    /// <summary>Decodes the current base64 string into a new array.</summary>
    public readonly byte[] ReadBytes() => TokenType == JsonTokenType.String && _reader.TryGetBytesFromBase64(out var bytes)
        ? bytes
        : throw Error("The value is not base64. To send plain text, use the member 'text'.");

    /// <summary>Returns a copy of the current value, whatever its type, and moves to its last token.</summary>
    public JsonElement ReadValue()
    {
        try
        {
            // The copy lets this reader find an error itself, and so know its depth.
            var start = _reader;
            _reader.Skip();
            return JsonElement.ParseValue(ref start);
        }
        catch (JsonException e)
        {
            throw NotJson(e);
        }
    }

    /// <summary>Checks that nothing follows the value. The underlying reader throws if anything does.</summary>
    public void End() => Advance();

    private static string Shorten(string name) => string.Concat(name.EnumerateRunes().Take(MaxQuotedNameLength));

    private readonly MalformedJsonException NotJson(JsonException e) =>
        _reader.CurrentDepth + 1 >= _reader.CurrentState.Options.MaxDepth
            ? Error($"The text is nested more than {_reader.CurrentState.Options.MaxDepth} levels deep, or is not JSON.")
            : Error($"The text is not JSON: there is an error in line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}.");

    private bool MoveNext(bool isFirst)
    {
        if (!isFirst)
        {
            _path.RemoveAt(_path.Count - 1);
        }

        return Advance() && TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray);
    }

    // The reader has the whole text, so it throws if the text ends early. It returns false only after a complete value.
    private bool Advance()
    {
        try
        {
            return _reader.Read();
        }
        catch (JsonException e)
        {
            throw NotJson(e);
        }
    }
}
