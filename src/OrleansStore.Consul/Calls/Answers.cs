using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Fronts;

namespace OrleansStore.Consul.Calls;

/// <summary>Sends responses. Each releases the request's admission slot first, so that a slow client holds none.</summary>
internal static class Answers
{
    // The time since the last contact with the leader is not measured. Clients compare it with their bound on staleness, so an outage reports a long one.
    private const string LostContactMilliseconds = "3600000";

    private static readonly JsonSerializerOptions Pretty = new() { WriteIndented = true };

    /// <summary>Adds the headers of a read. Go's client fails without them.</summary>
    public static void SetIndex(this ConsulCall call, ulong index)
    {
        var (headers, isStale) = (call.Exchange.Response.Headers, call.Query.Consistency == ReadConsistency.Eventual);
        var hasLeader = !isStale || call.Exchange.Facade.Store.NotReadyReason is null;
        headers["X-Consul-Index"] = Math.Max(index, 1).ToString(CultureInfo.InvariantCulture);
        headers["X-Consul-KnownLeader"] = hasLeader ? "true" : "false";
        headers["X-Consul-LastContact"] = hasLeader ? "0" : LostContactMilliseconds;
    }

    public static async Task SendJsonAsync<T>(this ConsulCall call, T value, int status = StatusCodes.Status200OK)
    {
        await StartAsync(call.Exchange, status, "application/json");
        var output = new PacedOutput(call.Exchange.Http, call.Exchange.Facade.Answers).AsPipeWriter();
        await JsonSerializer.SerializeAsync(output, value, call.Query.Has("pretty") ? Pretty : JsonSerializerOptions.Default, call.Aborted);
    }

    public static Task SendEmptyAsync(this ConsulCall call, int status = StatusCodes.Status200OK) => SendBytesAsync(call.Exchange, status, default);

    public static Task SendTextAsync(Exchange exchange, int status, string text) => SendBytesAsync(exchange, status, Encoding.UTF8.GetBytes(text));

    /// <summary>Sends bytes as plain text, which a browser must not run as a page.</summary>
    public static async Task SendBytesAsync(Exchange exchange, int status, ReadOnlyMemory<byte> bytes)
    {
        await StartAsync(exchange, status, bytes.IsEmpty ? null : "text/plain; charset=utf-8");
        exchange.Response.ContentLength = bytes.Length;
        await new PacedOutput(exchange.Http, exchange.Facade.Answers).WriteAsync(bytes);
    }

    /// <summary>Sends an answer that holds records, and counts them against the memory for answers until the client has read them.</summary>
    public static Task HoldAsync(this ConsulCall call, IEnumerable<StoreRecord> records, Func<Task> send)
    {
        // The serializer writes each value as one text in base64.
        var textBytes = records.Select(static record => record.Value.Length).DefaultIfEmpty().Max() / 3 * 4;
        call.Exchange.Answer.Cover(BudgetedReads.SizeOf(records) + textBytes, mayRefuse: !call.Exchange.IsProposed);
        return send();
    }

    private static async ValueTask StartAsync(Exchange exchange, int status, string? contentType)
    {
        exchange.Leave();
        await UnreadBody.LeaveAsync(exchange, exchange.Facade.Options.DrainLimitBytes);
        var response = exchange.Response;
        (response.StatusCode, response.ContentType, response.Headers.XContentTypeOptions) = (status, contentType, "nosniff");

        // Shared caches do not know that X-Consul-Token is a credential.
        response.Headers.CacheControl = "no-store";
        if (exchange.Body.EndsConnection)
        {
            response.Headers.Connection = "close";
        }
    }
}
