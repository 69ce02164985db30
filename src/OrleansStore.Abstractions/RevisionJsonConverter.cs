using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore;

/// <summary>Writes a <see cref="Revision"/> as a JSON number. It needs no registration, and is public for source-generated contexts.</summary>
public sealed class RevisionJsonConverter : JsonConverter<Revision>
{
    /// <inheritdoc/>
    public override Revision Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            return new(reader.GetUInt64());
        }

        // Earlier releases wrote an object if the options ignored read-only properties.
        return new(StoreKeyJsonConverter.FindMember(JsonElement.ParseValue(ref reader), nameof(Revision.Value))?.GetUInt64() ?? 0);
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Revision value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}
