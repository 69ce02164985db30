using System.Net;
using System.Text;

namespace OrleansStore.Integration.Tracing;

/// <summary>The server exports its traces to a receiver of the test.</summary>
[Trait("Category", "Slow")]
public sealed class TraceExportTests
{
    private const string Sampled = "0af7651916cd43dd8448eb211c80319c";
    private const string Unsampled = "1af7651916cd43dd8448eb211c80319c";
    private const string ClientSpan = "b7ad6b7169203331";

    [LinuxTheory]
    [InlineData("orleans", "http/protobuf")]
    [InlineData("embedded", "grpc")]
    public async Task Write_IsTracedFromTheClientToTheCommit_WithoutItsData(string engine, string protocol)
    {
        using var folder = new TestFolder();
        await using var receiver = new OtlpReceiver(usesGrpc: protocol == "grpc");
        var ports = engine == "orleans" ? $"--gateway-port {FreePorts.Take(3)} --silo-port {FreePorts.Take(3)}" : $"--peer-port {FreePorts.Take(3)}";
        await using var server = new SiloRun(
            folder.Path, $"--engine {engine} --http-port 0 {ports} --buckets 1 --otlp-endpoint {receiver.Address}",
            ("OTEL_EXPORTER_OTLP_PROTOCOL", protocol), ("OTEL_EXPORTER_OTLP_HEADERS", "x-tenant=blue"), ("OTEL_BSP_SCHEDULE_DELAY", "100"),
            ("OTEL_SERVICE_NAME", "our-store"), ("no_proxy", "127.0.0.1"));
        var addresses = await server.ReadyAsync(3);

        // The receiver is down at first. That fails no request, and the export resumes by itself.
        await PutAsync(addresses[0], traceParent: "invalid");
        await Until.TrueAsync("the failure is logged", () => server.Errors.Contains("Traces cannot be sent to", StringComparison.Ordinal));
        await receiver.StartAsync();
        await PutAsync(addresses[0], $"00-{Unsampled}-{ClientSpan}-00");
        foreach (var address in addresses)
        {
            await PutAsync(address, $"00-{Sampled}-{ClientSpan}-01");
        }

        string[] steps = ["queue", "propose", "commit/sync", "commit/replicate", "apply"];
        await Until.TrueAsync("a forwarded write has arrived with all its steps", () =>
            !steps.Select(step => $"{ClientSpan}/PUT /v1/kv/{{key}}/pipeline/forward/replica/{step}").Except(Paths(receiver.Spans)).Any());
        Assert.Equal(0, await server.TerminateAsync());

        var spans = receiver.Spans;
        Assert.All(Paths(spans), path => Assert.StartsWith($"{ClientSpan}/PUT ", path, StringComparison.Ordinal));
        Assert.Equal(3, spans.Count(span => span is { TraceId: Sampled, Name: "apply" }));
        Assert.DoesNotContain(spans, span => span.TraceId == Unsampled || span.Name.Contains("health", StringComparison.Ordinal));
        Assert.All(spans, span => Assert.Equal("our-store", span.Attributes["service.name"]));
        Assert.All(spans.Where(span => span is { TraceId: Sampled, Name: "replica" }), replica => Assert.Equal(
            spans.Single(span => span.Id == replica.ParentId).Attributes["orleansstore.peer"], replica.Attributes["orleansstore.datacenter"]));
        Assert.All(receiver.Exports, export => Assert.Equal("blue", export.Tenant));
        Assert.All(receiver.Exports, export => Assert.DoesNotContain("private", Encoding.Latin1.GetString(export.Body), StringComparison.Ordinal));
    }

    private static async Task PutAsync(Uri address, string traceParent)
    {
        using var client = new StoreClient(address);
        Assert.True(await client.IsReadyAsync());
        var answer = await client.SendAsync(
            "PUT", "/v1/kv/private-key?ttl=1h", "private-value", ("traceparent", traceParent), ("tracestate", "a=private"), ("Cookie", "a=private"));
        Assert.True(answer.Status is HttpStatusCode.OK or HttpStatusCode.Created, answer.ToString());
    }

    /// <summary>Returns the names from the topmost parent to each span of the sampled trace. A parent that was not exported appears as its id.</summary>
    private static IEnumerable<string> Paths(List<ExportedSpan> spans)
    {
        return spans.Where(span => span.TraceId == Sampled).Select(span => PathOf(span.Id));

        string PathOf(string id) => spans.Find(span => span.Id == id) is { } found ? $"{PathOf(found.ParentId)}/{found.Name}" : id;
    }
}
