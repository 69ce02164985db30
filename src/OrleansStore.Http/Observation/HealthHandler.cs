using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Availability;

namespace OrleansStore.Http.Observation;

/// <summary>GET and HEAD of the health of this process. Wakes no bucket. Parameters are ignored, because probes often add some.</summary>
/// <param name="stopping">Set when the process begins to stop.</param>
internal sealed class HealthHandler(CancellationToken stopping)
{
    private static readonly byte[] LiveAnswer = "{\"status\":\"live\"}\n"u8.ToArray();
    private static readonly Readiness Stopping = new([new ReadinessReason(ReadinessCodes.Stopping, "The process is stopping.", IsBlocking: true)]);

    /// <summary>Reports only that the process answers requests.</summary>
    public static Task LiveAsync(Exchange exchange) => Reply.BytesAsync(exchange, StatusCodes.Status200OK, Texts.Json, LiveAnswer);

    /// <summary>Whether this datacenter should get requests.</summary>
    public Task ReadyAsync(Exchange exchange)
    {
        var readiness = stopping.IsCancellationRequested ? Stopping : exchange.Facade.Store.Readiness;
        return readiness.NotReadyReason is { } reason
            ? Reply.ProblemAsync(exchange, new Problem(ProblemTypes.Unavailable, reason) { Readiness = readiness })
            : Reply.JsonAsync(exchange, StatusCodes.Status200OK, readiness, static (reply, content) => WriteReady(reply.Writer, content));
    }

    private static void WriteReady(Utf8JsonWriter writer, Readiness readiness)
    {
        writer.WriteStartObject();
        writer.WriteString("status"u8, "ready"u8);
        ReadinessJson.WriteReasons(writer, readiness);
        writer.WriteEndObject();
    }
}
