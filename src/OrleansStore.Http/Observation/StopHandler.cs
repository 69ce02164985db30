using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service;
using OrleansStore.Service.Availability;

namespace OrleansStore.Http.Observation;

/// <summary>
/// GET and HEAD of whether this datacenter can now be stopped or replaced by an empty one. Wakes no bucket. Parameters are ignored, as in the other probes.
/// </summary>
internal static class StopHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var store = exchange.Facade.Store;
        var advice = await store.AdviseStopAsync();
        if (!advice.IsSafe)
        {
            await Reply.ProblemAsync(exchange, new Problem(ProblemTypes.Unavailable, Describe(advice)) { StopAdvice = (store.Datacenter, advice) });
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, (store.Datacenter, advice, Detail: DescribeSafe(store)), static (reply, content) =>
        {
            reply.Writer.WriteStartObject();
            reply.Writer.WriteString("status"u8, "ok-to-stop"u8);
            reply.Writer.WriteString("detail"u8, content.Detail);
            Write(reply.Writer, content.Datacenter, content.advice);
            reply.Writer.WriteEndObject();
        });
    }

    /// <summary>Writes the members that both the safe and the unsafe response contain.</summary>
    public static void Write(Utf8JsonWriter writer, string datacenter, StopAdvice advice)
    {
        writer.WriteString("datacenter"u8, datacenter);
        writer.WriteNumber("bucketCount"u8, advice.BucketCount);
        writer.WriteStartArray("buckets"u8);
        foreach (var bucket in advice.Buckets)
        {
            writer.WriteNumberValue(bucket.Packed);
        }

        writer.WriteEndArray();
        writer.WriteStartArray("obstacles"u8);
        foreach (var obstacle in advice.Obstacles)
        {
            writer.WriteStartObject();
            writer.WriteString("code"u8, obstacle.Code);
            writer.WriteString("datacenter"u8, obstacle.Datacenter);
            writer.WriteNumber("buckets"u8, obstacle.Buckets);
            writer.WriteString("detail"u8, obstacle.Text);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static string DescribeSafe(IStoreService store) =>
        store.Readiness.Reasons.FirstOrDefault(static reason => reason.Code == ReadinessCodes.Removed)?.Text
        ?? $"{store.Datacenter} may be stopped now. Stop it before you ask another datacenter: two that are asked at the same time may both hear yes.";

    private static string Describe(StopAdvice advice)
    {
        var reasons = string.Join(' ', advice.Obstacles.Take(4).Select(static obstacle => obstacle.Text));
        return advice.BucketCount == 0 ? reasons : $"Without this datacenter {advice.BucketCount} buckets would lose their majority. {reasons}";
    }
}
