using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace OrleansStore;

/// <summary>Writes a <see cref="StoreKey"/> as JSON text. It needs no registration, and is public for source-generated contexts.</summary>
/// <remarks>A key that is not UTF-8, or not in the default namespace, is an object: <c>{"Namespace":{"Value":0},"Bytes":"/w=="}</c>.</remarks>
public sealed class StoreKeyJsonConverter : JsonConverter<StoreKey>
{
    /// <inheritdoc/>
    public override StoreKey Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            if (reader.TokenType != JsonTokenType.StartObject)
            {
                return reader.GetString() is { Length: > 0 } text ? StoreKey.FromText(text) : default;
            }

            var key = JsonElement.ParseValue(ref reader);
            var space = FindMember(FindMember(key, nameof(StoreKey.Namespace)), nameof(NamespaceId.Value))?.GetUInt32() ?? 0;
            return FindMember(key, nameof(StoreKey.Bytes))?.GetBytesFromBase64() is { Length: > 0 } bytes ? new(new NamespaceId(space), bytes) : default;
        }
        catch (ArgumentException error)
        {
            throw new JsonException(error.Message, error);
        }
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, StoreKey value, JsonSerializerOptions options)
    {
        if (value.Namespace == NamespaceId.Default && Utf8.IsValid(value.Bytes.Span))
        {
            writer.WriteStringValue(value.Bytes.Span);
            return;
        }

        writer.WriteStartObject();
        writer.WriteStartObject(nameof(StoreKey.Namespace));
        writer.WriteNumber(nameof(NamespaceId.Value), value.Namespace.Value);
        writer.WriteEndObject();
        writer.WriteBase64String(nameof(StoreKey.Bytes), value.Bytes.Span);
        writer.WriteEndObject();
    }

    internal static JsonElement? FindMember(JsonElement? owner, string name) => owner?.EnumerateObject()
        .Where(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(static member => (JsonElement?)member.Value).FirstOrDefault();
}
