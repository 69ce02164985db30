using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Transfer;

/// <summary>The wire format of disk reports. It is JSON, so that a release can add a field that older ones ignore.</summary>
[JsonSourceGenerationOptions(IgnoreReadOnlyProperties = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(DiskReport[]))]
internal sealed partial class ReportJson : JsonSerializerContext
{
    public static byte[] Encode(DiskReport[] reports) => JsonSerializer.SerializeToUtf8Bytes(reports, Default.DiskReportArray);

    /// <exception cref="JsonException">The bytes are malformed.</exception>
    public static DiskReport[] Decode(byte[] bytes) => JsonSerializer.Deserialize(bytes, Default.DiskReportArray) ?? [];
}
