using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Mirror;

/// <summary>The JSON output of <c>ostore mirror</c>. Scripts rely on the names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ProgressOutput))]
[JsonSerializable(typeof(DifferenceOutput))]
[JsonSerializable(typeof(ComparedOutput))]
internal sealed partial class MirrorJson : JsonSerializerContext;

internal sealed record ProgressOutput(string Event, ulong SourceRevision, long Written, long Deleted, long Skipped);

internal sealed record DifferenceOutput(string Event, string Key, string Difference);

internal sealed record ComparedOutput(string Event, ulong SourceRevision, long Records, long Differences);
