using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Watches;

/// <summary>Answers a temporary failure of an event stream with status 200 and an event. An EventSource never reconnects after another status.</summary>
internal static class EventStreamRetry
{
    /// <summary>Whether a problem is answered in this way.</summary>
    public static bool Applies(Exchange exchange, Problem problem) =>
        exchange.Operation == "watch"
        && problem.Type.Status >= StatusCodes.Status500InternalServerError
        && WatchFormat.Accepts(exchange.Headers, WatchFormat.Events)
        && !WatchFormat.Accepts(exchange.Headers, WatchFormat.Lines)
        && !QueryParameters.Has(exchange.Target.Query, "wait");

    /// <summary>The line that sets how long the browser waits before it reconnects.</summary>
    public static string RetryLine(TimeSpan delay) => string.Create(CultureInfo.InvariantCulture, $"retry: {(long)delay.TotalMilliseconds}\n");

    public static Task SendAsync(Exchange exchange, Problem problem)
    {
        // Some EventSource implementations forget their position if the first event of a connection has no id.
        var last = exchange.Headers[HeaderNames.LastEventId].ToString();
        var id = last.Length > 0 && Base64Url.IsValid(last) ? $"id: {last}\n" : string.Empty;
        var retry = RetryLine(problem.RetryAfter ?? exchange.Facade.Options.RetryDelay);
        var data = $$"""{"code":"{{problem.Type.Code}}","detail":"{{JsonEncodedText.Encode(problem.Detail)}}"}""";
        var content = Encoding.UTF8.GetBytes($"{id}{retry}event: unavailable\ndata: {data}\n\n");
        return Reply.BytesAsync(exchange, StatusCodes.Status200OK, WatchFormat.Events, content);
    }
}
