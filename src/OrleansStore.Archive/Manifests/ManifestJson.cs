using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Archive.Manifests;

/// <summary>The JSON form of manifests. The names of the members are part of the format.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true,
    Converters = [typeof(BackupIdConverter), typeof(StoreIdConverter)])]
[JsonSerializable(typeof(BackupManifest))]
internal sealed partial class ManifestJson : JsonSerializerContext
{
    internal sealed class BackupIdConverter : JsonConverter<BackupId>
    {
        public override BackupId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Manifests.BackupId.TryParse(reader.GetString(), out var id) ? id : throw new JsonException("A backup id is malformed.");

        public override void Write(Utf8JsonWriter writer, BackupId value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
    }

    internal sealed class StoreIdConverter : JsonConverter<StoreId>
    {
        public override StoreId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            OrleansStore.StoreId.TryParse(reader.GetString(), out var id) ? id : throw new JsonException("A store id is malformed.");

        public override void Write(Utf8JsonWriter writer, StoreId value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
    }
}
