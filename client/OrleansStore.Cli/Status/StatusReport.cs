using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>Writes the status of a store as JSON.</summary>
internal static class StatusReport
{
    /// <summary>Writes the members <c>datacenters</c> and <c>silos</c> into an open object, and <c>backups</c> if there are targets.</summary>
    public static void Write(Utf8JsonWriter json, IReadOnlyList<EndpointStatus> endpoints, bool withBuckets)
    {
        json.WritePropertyName("datacenters"u8);
        object[] views = [.. endpoints.Select(each =>
            each.Status is { } status ? ToView(each.Origin, status, withBuckets) : (object)new FailureView(each.Origin, each.Problem))];
        JsonSerializer.Serialize(json, views, StatusReportJson.Default.ObjectArray);
        json.WriteStartArray("silos"u8);
        SiloView.Collect(endpoints).ForEach(silo => WriteSilo(json, silo));
        json.WriteEndArray();
        if (BackupStatusText.Collect(endpoints) is [_, ..] targets)
        {
            json.WritePropertyName("backups"u8);
            ContractJson.Write<IReadOnlyList<BackupStatusEntry>>(json, targets);
        }
    }

    private static void WriteSilo(Utf8JsonWriter json, SiloView silo)
    {
        json.WriteStartObject();
        json.WriteString("datacenter"u8, silo.Datacenter);
        json.WriteString("silo"u8, silo.Silo);
        json.WritePropertyName("reasons"u8);
        ContractJson.Write(json, silo.Reasons);
        json.WritePropertyName("protection"u8);
        ContractJson.Write(json, silo.Protection);
        json.WritePropertyName("workers"u8);
        ContractJson.Write(json, silo.Workers);
        json.WritePropertyName("tables"u8);
        ContractJson.Write(json, silo.Tables);
        json.WriteEndObject();
    }

    private static DatacenterView ToView(string endpoint, StatusAnswer status, bool withBuckets) => new(
        endpoint, status.Datacenter, status.StoreId, status.Epoch, status.Ready, status.Reasons, status.Buckets.Count,
        status.LedCount(), status.PrimaryCount(), status.States(),
        status.Links.Select(static link => new LinkView(link.Peer, link.State, link.Reason, link.RoundTripMs, link.SkewMs, link.QueuedBytes)),
        status.Keyspaces?.Select(static each => new KeyspaceView(
            each.Name, each.Buckets, each.Primary, each.State, each.Policy, each.Led, each.WithoutMajority, each.Unreachable, each.FollowsCallers,
            each.Trouble())),
        withBuckets
            ? status.Buckets.Select(static each => new BucketView(each.Id, each.Primary, each.Leader, each.Term, each.Commit, each.Applied, each.State))
            : null,
        status.Silo);
}

// The output has fewer members than the answers of the HTTP API, and scripts depend on its format.
internal sealed record DatacenterView(
    string Endpoint,
    string Datacenter,
    string? StoreId,
    ulong Epoch,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? Ready,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<ReasonEntry>? Reasons,
    int BucketCount,
    int Leads,
    int PrimaryOf,
    Dictionary<string, int> Replicas,
    IEnumerable<LinkView> Links,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IEnumerable<KeyspaceView>? Keyspaces,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IEnumerable<BucketView>? Buckets,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Silo);

internal sealed record FailureView(string Endpoint, string? Problem);

internal sealed record LinkView(string Peer, string State, string? Reason, double? RoundTripMs, double? SkewMs, long QueuedBytes);

internal sealed record BucketView(ulong Id, string Primary, string? Leader, ulong Term, ulong Commit, ulong Applied, string State);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(object[])), JsonSerializable(typeof(DatacenterView)), JsonSerializable(typeof(FailureView))]
internal sealed partial class StatusReportJson : JsonSerializerContext;
