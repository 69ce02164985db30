using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Bench;

/// <summary>The JSON output of <c>bench</c>. Scripts rely on the names. Members that are null are omitted.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BenchOutput))]
internal sealed partial class BenchJson : JsonSerializerContext;

internal sealed record BenchOutput(
    string Mix,
    string Driver,
    IEnumerable<string> Endpoints,
    int Callers,
    int Connections,
    int Keys,
    string Distribution,
    int ValueBytes,
    double? Ratio,
    ulong Seed,
    double Seconds,
    bool StoppedEarly,
    long Operations,
    double OperationsPerSecond,
    double ToolProcessorUs,
    IReadOnlyDictionary<string, LatencyOutput> LatencyMs,
    long Conflicts,
    IReadOnlyDictionary<string, long> Errors,
    long WarmUpErrors,
    double? FileMebibytesPerSecond);

internal sealed record LatencyOutput(long Count, double Mean, double P50, double P90, double P99, double P999, double Max);
