using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Leases;

/// <summary>The JSON output of the lease commands. Scripts rely on the names. Members that are null are omitted.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LeaseOutput))]
internal sealed partial class LeaseJson : JsonSerializerContext;

internal sealed record LeaseOutput(string Lease, string Ttl, double? Remaining = null, int? Count = null, IEnumerable<string>? Keys = null);
