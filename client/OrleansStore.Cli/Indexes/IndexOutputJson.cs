using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Indexes;

/// <summary>The JSON output of <c>ostore index</c> that is not a body of the HTTP API. Scripts rely on the names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(DifferenceOutput))]
internal sealed partial class IndexOutputJson : JsonSerializerContext;

/// <summary>A document whose entry is <c>missing</c> or <c>stale</c>.</summary>
internal sealed record DifferenceOutput(string Entry, string Id, string Message);
