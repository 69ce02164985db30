using System.Text.Json;

namespace OrleansStore.Documents.Records;

/// <summary>Reads the JSON of documents.</summary>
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
}
