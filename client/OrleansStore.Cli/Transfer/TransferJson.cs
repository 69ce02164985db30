using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Transfer;

/// <summary>The JSON output of <c>export</c> and <c>import</c>. Scripts rely on the names. Members that are null are omitted.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ExportOutput)), JsonSerializable(typeof(ImportOutput))]
internal sealed partial class TransferJson : JsonSerializerContext;

internal sealed record ExportOutput(
    string File, long Records, long ValueBytes, bool FromSurvivor, int LostBuckets, long LeasedRecords, IEnumerable<string> Keyspaces);

internal sealed record ImportOutput(
    string Status,
    string Format,
    long Records,
    long Written,
    long Existing,
    long Skipped,
    long NotSelected,
    long Expired,
    long LeaseEnded,
    long ValueBytes,
    long DoneLines,
    IEnumerable<string> CreatedKeyspaces,
    ulong? AdvancedTo,
    long? FailedLine,
    long Refused,
    long QueueRecords);
