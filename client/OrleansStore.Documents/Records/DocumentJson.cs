using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansStore.Documents.Records;

/// <summary>Reads and merges the JSON of documents.</summary>
internal static class DocumentJson
{
    /// <summary>Returns the object that a record holds; null if the record holds anything else.</summary>
    public static JsonElement? TryParse(ReadOnlyMemory<byte> value)
    {
        try
        {
            using var document = JsonDocument.Parse(value.Span is [0xEF, 0xBB, 0xBF, ..] ? value[3..] : value);
            return document.RootElement.ValueKind == JsonValueKind.Object ? document.RootElement.Clone() : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Finds a member as typed records do: a name that differs only in case matches too.</summary>
    public static JsonElement? Find(JsonElement parent, string name)
    {
        if (parent.TryGetProperty(name, out var exact))
        {
            return exact;
        }

        foreach (var member in parent.EnumerateObject())
        {
            if (member.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return member.Value;
            }
        }

        return null;
    }

    /// <summary>Adds the members of a stored value that the program's type lacks to its updated value.</summary>
    /// <param name="stored">The value in the store.</param>
    /// <param name="known">The same value after the program has read and written it unchanged.</param>
    /// <param name="updated">The value after the program's change.</param>
    public static JsonNode? KeepUnknown(JsonElement stored, JsonElement known, JsonElement updated) => updated.ValueKind switch
    {
        var kind when stored.ValueKind != kind || known.ValueKind != kind => ToNode(updated),
        JsonValueKind.Object => MergeObject(stored, known, updated),
        JsonValueKind.Array when stored.GetArrayLength() == known.GetArrayLength() =>
            MergeArray([.. stored.EnumerateArray()], [.. known.EnumerateArray()], [.. updated.EnumerateArray()]),
        _ => ToNode(updated),
    };

    private static JsonObject MergeObject(JsonElement stored, JsonElement known, JsonElement updated)
    {
        var (before, knownBefore, after) = (MembersOf(stored), MembersOf(known), MembersOf(updated));
        var merged = new JsonObject();
        foreach (var member in updated.EnumerateObject())
        {
            merged[member.Name] = Pick(before, member.Name) is { } old && Pick(knownBefore, member.Name) is { } knownOld
                ? KeepUnknown(old, knownOld, member.Value)
                : ToNode(member.Value);
        }

        foreach (var member in stored.EnumerateObject().Where(member => !knownBefore.Contains(member.Name) && !after.Contains(member.Name)))
        {
            merged[member.Name] = ToNode(member.Value);
        }

        return merged;

        static ILookup<string, JsonProperty> MembersOf(JsonElement value) =>
            value.EnumerateObject().ToLookup(static member => member.Name, StringComparer.OrdinalIgnoreCase);

        static JsonElement? Pick(ILookup<string, JsonProperty> members, string name) =>
            members.Contains(name) ? members[name].OrderBy(member => member.Name == name).Last().Value : null;
    }

    // An unchanged element is recognized wherever it has moved. A changed one takes the place of an element that has vanished, if their numbers agree.
    private static JsonArray MergeArray(JsonElement[] stored, JsonElement[] known, JsonElement[] updated)
    {
        var places = Enumerable.Range(0, known.Length).GroupBy(i => known[i].GetRawText())
            .ToDictionary(static same => same.Key, static same => new Queue<int>(same));
        var sources = Array.ConvertAll(updated, element => places.GetValueOrDefault(element.GetRawText()) is { Count: > 0 } same ? same.Dequeue() : -1);
        var vanished = new Queue<int>(places.Values.SelectMany(static same => same).Order());
        if (vanished.Count == sources.Count(static source => source < 0))
        {
            sources = Array.ConvertAll(sources, source => source < 0 ? vanished.Dequeue() : source);
        }

        return new([.. updated.Select((element, i) => sources[i] < 0 ? ToNode(element) : KeepUnknown(stored[sources[i]], known[sources[i]], element))]);
    }

    private static JsonNode? ToNode(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonObject.Create(value),
        JsonValueKind.Array => JsonArray.Create(value),
        _ => JsonValue.Create(value),
    };
}
