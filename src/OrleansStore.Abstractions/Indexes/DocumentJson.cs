using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;

namespace OrleansStore.Indexes;

/// <summary>Reads the JSON of documents. Every replica must get the same result for any bytes.</summary>
internal static class DocumentJson
{
    /// <summary>The member in which a document states the version of its shape. A document without it has version 1.</summary>
    public const string VersionName = "$version";

    /// <summary>Returns the object that a value holds, which the caller disposes of; null if it holds anything else, or is nested too deeply.</summary>
    public static JsonDocument? TryParse(ReadOnlyMemory<byte> value)
    {
        var json = value.Span is [0xEF, 0xBB, 0xBF, ..] ? value[3..] : value;
        if (json.Span.TrimStart(" \t\r\n"u8) is not [(byte)'{', ..] || !Utf8.IsValid(json.Span))
        {
            return null;
        }

        try
        {
            return JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = IndexLimits.MaxDepth });
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Finds a member by its name, or else by one that differs only in case. The result is undefined if there is none.</summary>
    public static JsonElement Find(JsonElement parent, string name, bool hasExactCase = false)
    {
        try
        {
            if (parent.TryGetProperty(name, out var exact) || hasExactCase)
            {
                return exact;
            }
        }
        catch (InvalidOperationException)
        {
            // Another name has half of a surrogate pair. The loop passes over it.
        }

        var (folded, found) = (CaseFolding.Fold(name), default(JsonElement));
        foreach (var member in parent.EnumerateObject())
        {
            found = TryGetName(member) is { } other && other.Length == name.Length && (hasExactCase ? other == name : CaseFolding.Fold(other) == folded)
                ? member.Value
                : found;
        }

        return found;
    }

    /// <summary>Returns the version of a document's shape; 0 if it is no positive whole number.</summary>
    public static int VersionOf(JsonElement document) => Find(document, VersionName) switch
    {
        { ValueKind: JsonValueKind.Undefined } => 1,
        { ValueKind: JsonValueKind.Number } json when json.TryGetInt32(out var version) && version > 0 => version,
        _ => 0,
    };

    /// <summary>Whether valid JSON has a name or a text with half of a surrogate pair, which is no Unicode.</summary>
    public static bool HasHalfSurrogate(ReadOnlySpan<byte> json)
    {
        var awaitsLow = false;
        for (var at = json.IndexOf((byte)'\\'); at >= 0; at = json.IndexOf((byte)'\\'))
        {
            var isUnit = json[at + 1] == 'u';
            var unit = isUnit ? (char)ushort.Parse(json.Slice(at + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture) : '\0';
            if (awaitsLow != char.IsLowSurrogate(unit) || (awaitsLow && at > 0))
            {
                return true;
            }

            awaitsLow = char.IsHighSurrogate(unit);
            json = json[(at + (isUnit ? 6 : 2))..];
        }

        return awaitsLow;
    }

    /// <summary>Returns null if the value is no string, or has half of a surrogate pair.</summary>
    public static string? TryGetText(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? TryUnescape(value, static json => json.GetString()) : null;

    /// <summary>Returns null if the name has half of a surrogate pair.</summary>
    public static string? TryGetName(JsonProperty member) => TryUnescape(member, static json => json.Name);

    private static string? TryUnescape<T>(T json, Func<T, string?> read)
    {
        try
        {
            return read(json);
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
