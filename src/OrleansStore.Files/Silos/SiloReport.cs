using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Placement;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Files.Silos;

/// <summary>The health and the traffic of one process, as it reports them to the others.</summary>
/// <param name="Datacenter">The name of its datacenter.</param>
/// <param name="Silo">Its name in that datacenter.</param>
/// <param name="UptimeMs">The time that its counts cover.</param>
/// <param name="Reasons">Its warnings, and the reasons why it is not ready.</param>
/// <param name="Links">Its links, or those that it shares with the other silos on its database.</param>
/// <param name="Reads">The number of reads of each duration.</param>
/// <param name="Writes">The number of writes of each duration.</param>
/// <param name="Failed">How many of those requests failed because of the store.</param>
internal sealed record SiloReport(
    string Datacenter, string Silo, long UptimeMs, ReadinessReason[] Reasons, ReportedLink[] Links, long[] Reads, long[] Writes, long Failed)
{
    private const int MaxFlows = 32;

    /// <summary>Its heaviest callers.</summary>
    public FlowStatus[] Flows { get; init; } = [];

    /// <summary>Its protection, release and memory; null until the process has started.</summary>
    public SiloProtection? Protection { get; init; }

    /// <summary>Its background work; null until the process has started.</summary>
    public WorkerStatus[]? Workers { get; init; }

    /// <summary>Null if its storage cannot have tables.</summary>
    public TableStatistics? Tables { get; init; }

    /// <summary>Describes the process of a router. It does not block, and wakes no bucket.</summary>
    public static SiloReport Of(KeyspaceRouter router, string silo, TimeSpan uptime)
    {
        var (topology, totals) = (router.Map.Topology, router.Metrics.Totals);
        var links = router.Status.Links().Select(link => new ReportedLink(
            topology.FindSilo(link.Peer)?.Name ?? link.Peer.ToString(), link.State, link.Reason, link.RoundTrip?.TotalMilliseconds));
        return new(
            router.Datacenter, silo, (long)uptime.TotalMilliseconds, [.. router.Status.Readiness.Reasons], [.. links], totals.Reads, totals.Writes,
            totals.Failed)
        {
            Flows = [.. router.Environment.Admission.List().Take(MaxFlows)],
            Workers = router.Status.Supervisor?.List().ToArray(),
        };
    }

    /// <summary>Returns null if the bytes are not a report that this release can read.</summary>
    public static SiloReport? TryDecode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes.Span, SiloReportJson.Default.SiloReport);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, SiloReportJson.Default.SiloReport);
}

/// <summary>A link in a <see cref="SiloReport"/>.</summary>
internal sealed record ReportedLink(string Peer, LinkState State, string? Reason, double? RoundTripMs);

/// <summary>The wire format of silo reports. It is JSON, so that a release can add a field that older ones ignore.</summary>
[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SiloReport))]
internal sealed partial class SiloReportJson : JsonSerializerContext;
