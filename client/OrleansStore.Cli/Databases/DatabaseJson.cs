using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Databases;

/// <summary>The JSON output of the database commands. Scripts rely on the names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SchemaOutput)), JsonSerializable(typeof(AcceptanceOutput))]
internal sealed partial class DatabaseJson : JsonSerializerContext;

internal sealed record SchemaOutput(string Name, int Version, int Wanted, IReadOnlyList<int> Applied, bool Clustering, bool Blocks, bool SortedTables);

internal sealed record AcceptanceOutput(string Name, string Datacenter, string? Doubt);
