using OrleansStore.Client;
using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Administration;

/// <summary>The JSON output of the administration commands. Scripts rely on the names, and on which members are omitted if they are null.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(TopologyOutput)), JsonSerializable(typeof(StopCheckOutput)), JsonSerializable(typeof(UpgradeOutput))]
[JsonSerializable(typeof(TopOutput))]
internal sealed partial class AdministrationJson : JsonSerializerContext;

internal sealed record TopologyOutput(
    ulong Epoch,
    bool Done,
    int SettledBuckets,
    int Buckets,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? RemainingSeconds,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Copies,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Join,
    IEnumerable<DatacenterOutput> Datacenters);

internal sealed record DatacenterOutput(
    int Id,
    string Name,
    int Weight,
    string State,
    int Buckets,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Region,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Address,
    ulong? Epoch);

internal sealed record StopCheckOutput(string Datacenter, bool OkToStop, int BucketCount, IEnumerable<ulong> Buckets, IEnumerable<ObstacleOutput> Obstacles);

internal sealed record ObstacleOutput(string Code, string? Datacenter, int Buckets, string Detail);

internal sealed record UpgradeOutput(
    string Datacenter, int FormatLevel, int NewestLevel, bool CanGoBack, string? RisesAt, string? WaitsFor, IEnumerable<DatacenterVersion> Datacenters);
