using System.Text.Json;
using OrleansStore.Service.Availability;

namespace OrleansStore.Http.Observation;

/// <summary>Writes the readiness reasons of a datacenter in the format that all responses share.</summary>
internal static class ReadinessJson
{
    /// <summary>Writes the member <c>reasons</c>.</summary>
    public static void WriteReasons(Utf8JsonWriter writer, Readiness readiness)
    {
        writer.WriteStartArray("reasons"u8);
        foreach (var reason in readiness.Reasons)
        {
            writer.WriteStartObject();
            writer.WriteString("code"u8, reason.Code);
            writer.WriteString("detail"u8, reason.Text);
            writer.WriteBoolean("blocking"u8, reason.IsBlocking);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }
}
