using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client;
using OrleansStore.Documents.Names;

namespace OrleansStore.Queues.Records;

/// <summary>The value of a job's record. This is a stored format.</summary>
/// <param name="Id">The id, which stays when the job moves.</param>
/// <param name="EnqueuedAt">The time of the enqueuing caller.</param>
/// <param name="Attempts">The number of claims. It is raised before a handler runs, so that it also counts attempts that kill their worker.</param>
/// <param name="Value">The payload.</param>
/// <param name="Trace">The W3C trace parent of the enqueuing caller.</param>
/// <param name="Reserves">True while the id of the job prevents a second one.</param>
/// <param name="Error">Why the last attempt failed.</param>
internal sealed record JobRecord(
    string Id, DateTimeOffset EnqueuedAt, int Attempts, JsonElement Value, string? Trace = null, bool? Reserves = null, string? Error = null)
{
    public const int MaxValueBytes = 128 * 1024;

    private const int MaxErrorLength = 2000;

    /// <summary>Returns null if the record is no job.</summary>
    public static JobRecord? TryParse(StoreItem item)
    {
        try
        {
            var record = JsonSerializer.Deserialize(item.Value.Span, JobJson.Default.JobRecord);
            _ = record is null ? null : LayerName.EncodeId(record.Id);
            return record;
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            return null;
        }
    }

    public JobRecord WithError(string error) => this with { Error = error.Length > MaxErrorLength ? error[..MaxErrorLength] : error };

    public Operation PutAt(StoreKey key) =>
        Operation.Put(key, JsonSerializer.SerializeToUtf8Bytes(this, JobJson.Default.JobRecord), "application/json", Expiry.Permanent);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, MaxDepth = 128,
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(JobRecord))]
internal sealed partial class JobJson : JsonSerializerContext;
