using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>Reads and writes the JSON of index definitions, which schemas and requests share. This is a stored format.</summary>
/// <remarks>Its methods throw a <see cref="StoreException"/> with <see cref="ErrorCode.BadRequest"/> for invalid JSON.</remarks>
internal static class IndexJson
{
    private static readonly string[] KindNames = ["text", "number", "boolean", "time", "duration", "guid"];

    public static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);

    public static string NameOf(ValueKind kind) => KindNames[(int)kind - 1];

    public static ValueKind ParseKind(string name) =>
        Array.FindIndex(KindNames, each => each.Equals(name, StringComparison.OrdinalIgnoreCase)) is >= 0 and var index
            ? (ValueKind)(index + 1)
            : throw Invalid($"The kind of a member is one of: {string.Join(", ", KindNames)}.");

    /// <summary>Reads a definition. Without the argument <paramref name="name"/>, the JSON must have the name.</summary>
    public static IndexDefinition ReadDefinition(JsonElement json, string? name = null)
    {
        RequireOnly(json, "An index", "name", "members", "unique", "ignoreCase", "exactCase", "generation", "dropped");
        var own = json.TryGetProperty("name", out var given) ? ReadText(given, "name") : name;
        var index = new IndexDefinition(own ?? "", ReadMembers(json), ReadFlag(json, "unique"), ReadFlag(json, "ignoreCase"))
        {
            Generation = ReadNumber(json, "generation"),
            IsDropped = ReadFlag(json, "dropped"),
            HasExactCase = ReadFlag(json, "exactCase"),
        };
        Validate(index);
        return name is null || name == own ? index : throw Invalid($"The definition of the index '{name}' has another name.");
    }

    public static ImmutableArray<IndexMember> ReadMembers(JsonElement index) => [.. ReadArray(index, "members").Select(static json =>
    {
        RequireOnly(json, "A member", "path", "kind", "default", "required", "levels", "ignoreCase");
        return new IndexMember(ReadPath(json), ParseKind(json.TryGetProperty("kind", out var kind) ? ReadText(kind, "kind") : ""))
        {
            Default = json.TryGetProperty("default", out var value) && value.ValueKind != JsonValueKind.Null ? value.Clone() : null,
            IsRequired = ReadFlag(json, "required"),
            Levels = ReadNumber(json, "levels"),
            IgnoresCase = ReadFlag(json, "ignoreCase"),
        };
    })];

    public static ImmutableArray<string> ReadPath(JsonElement parent) => [.. ReadArray(parent, "path").Select(static name => ReadText(name, "path"))];

    public static void Validate(IndexDefinition index)
    {
        if (index.Name.Length is 0 or > IndexLimits.MaxIndexNameLength
            || !index.Name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_'))
        {
            throw Invalid($"The name of an index has 1 to {IndexLimits.MaxIndexNameLength} letters, digits, '-', '.' and '_'.");
        }

        if (index.Members.Length is 0 or > IndexLimits.MaxMembers || Encode(writer => Write(writer, index)).Length > IndexLimits.MaxDefinitionBytes)
        {
            throw Invalid($"An index has 1 to {IndexLimits.MaxMembers} members, and its definition at most {IndexLimits.MaxDefinitionBytes} bytes.");
        }

        foreach (var member in index.Members)
        {
            Validate(member);
        }
    }

    public static void Validate(IndexMember member)
    {
        if (member.Path is [] or [IndexMember.Elements, ..] or { Length: > IndexLimits.MaxDepth }
            || member.Path.Sum(static name => name.Length) > IndexLimits.MaxDefinitionBytes)
        {
            throw Invalid($"A path has 1 to {IndexLimits.MaxDepth} names, and begins with the name of a member of the document.");
        }

        if (member.Default is { } value && (member.IsRequired || ValueCodec.TryEncode(value, member.Kind, ignoresCase: false) is null
            || (member.Kind == ValueKind.Duration && TimeText.ParseUnits(DocumentJson.TryGetText(value) ?? "") is not null)))
        {
            var form = member.Kind == ValueKind.Duration ? " in the form 01:30:00" : "";
            throw Invalid($"The default of {member} must be of the kind {NameOf(member.Kind)}{form}, and a required member has none.");
        }
    }

    /// <summary>Writes a definition as an object.</summary>
    public static void Write(Utf8JsonWriter writer, IndexDefinition index)
    {
        writer.WriteStartObject();
        WriteProperties(writer, index);
        if (index.Generation != 1)
        {
            writer.WriteNumber("generation", index.Generation);
        }

        WriteFlag(writer, "dropped", index.IsDropped);
        writer.WriteEndObject();
    }

    /// <summary>Writes the name, members and flags of a definition into an open object.</summary>
    public static void WriteProperties(Utf8JsonWriter writer, IndexDefinition index)
    {
        writer.WriteString("name", index.Name);
        writer.WriteStartArray("members");
        foreach (var member in index.Members)
        {
            writer.WriteStartObject();
            WriteProperties(writer, member);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        WriteFlag(writer, "unique", index.IsUnique);
        WriteFlag(writer, "ignoreCase", index.IgnoresCase);
        WriteFlag(writer, "exactCase", index.HasExactCase);
    }

    public static void WriteProperties(Utf8JsonWriter writer, IndexMember member, bool omitsKind = false)
    {
        writer.WriteStartArray("path");
        foreach (var name in member.Path)
        {
            writer.WriteStringValue(name);
        }

        writer.WriteEndArray();
        if (!omitsKind)
        {
            writer.WriteString("kind", NameOf(member.Kind));
        }

        if (member.Default is { } value)
        {
            writer.WritePropertyName("default");
            writer.WriteRawValue(value.GetRawText(), skipInputValidation: true);
        }

        if (member.Levels != 1)
        {
            writer.WriteNumber("levels", member.Levels);
        }

        WriteFlag(writer, "required", member.IsRequired);
        WriteFlag(writer, "ignoreCase", member.IgnoresCase);
    }

    public static byte[] Encode(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            write(writer);
        }

        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Requires an object that has only these names, and none of them twice.</summary>
    public static void RequireOnly(JsonElement json, string subject, params string[] names)
    {
        if (json.ValueKind != JsonValueKind.Object
            || json.EnumerateObject().Select(member => Array.IndexOf(names, DocumentJson.TryGetName(member))).ToList() is var found
            && (found.Contains(-1) || found.Distinct().Count() < found.Count))
        {
            throw Invalid($"{subject} is a JSON object that has each of these members at most once, and no others: {string.Join(", ", names)}.");
        }
    }

    public static IEnumerable<JsonElement> ReadArray(JsonElement parent, string name) => !parent.TryGetProperty(name, out var array) ? []
        : array.ValueKind == JsonValueKind.Array ? array.EnumerateArray()
        : throw Invalid($"'{name}' must be an array.");

    public static string ReadText(JsonElement json, string name) => DocumentJson.TryGetText(json) ?? throw Invalid($"'{name}' must have valid text.");

    public static bool ReadFlag(JsonElement parent, string name) => parent.TryGetProperty(name, out var flag)
        && (flag.ValueKind is JsonValueKind.True or JsonValueKind.False ? flag.GetBoolean() : throw Invalid($"'{name}' must be true or false."));

    /// <summary>Reads a positive whole number, which is 1 if it is omitted.</summary>
    public static int ReadNumber(JsonElement parent, string name) => !parent.TryGetProperty(name, out var json) ? 1
        : json.ValueKind == JsonValueKind.Number && json.TryGetInt32(out var number) && number is > 0 and < int.MaxValue ? number
        : throw Invalid($"'{name}' must be a whole number from 1 to {int.MaxValue - 1}.");

    public static void WriteFlag(Utf8JsonWriter writer, string name, bool isSet)
    {
        if (isSet)
        {
            writer.WriteBoolean(name, value: true);
        }
    }
}
