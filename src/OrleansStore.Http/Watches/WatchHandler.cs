using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Watches;

/// <summary>GET of a watch, as server-sent events, JSON lines or long polls. A watch holds no admission slot.</summary>
/// <param name="stopping">Set when the process begins to stop. Watches then end gracefully.</param>
internal sealed class WatchHandler(CancellationToken stopping)
{
    private const int MaxPageBytes = 256 * 1024;

    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);
    private static readonly WatchEvent Stopping =
        new(WatchEventKind.Unavailable) { Detail = "This datacenter is shutting down. Resume the watch through another one." };

    private readonly WatchJson _json = new();

    public async Task HandleAsync(Exchange exchange)
    {
        var query = WatchQuery.Read(exchange);
        if (query.Wait is null && WatchFormat.IsNavigation(exchange.Headers))
        {
            await WatchPage.SendAsync(exchange);
            return;
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(exchange.Http.RequestAborted, stopping);
        var events = exchange.Store.WatchAsync(query.Request, exchange.Context, end.Token).GetAsyncEnumerator(end.Token);
        await using (events.ConfigureAwait(false))
        {
            // An invalid watch fails before its first event, while the error can still be sent as an HTTP status.
            if (!await events.MoveNextAsync())
            {
                throw new StoreException(ErrorCode.Unavailable, "The watch ended before its first event. Retry it.", isTransient: true);
            }

            await (query.Wait is { } wait ? PollAsync(exchange, events, wait, end) : StreamAsync(exchange, events, query.Heartbeat, end));
        }
    }

    /// <summary>Cancels a pending step and waits for it. The enumerator cannot be disposed of until the step has ended.</summary>
    private static async Task EndAsync(Task<bool> step, CancellationTokenSource end)
    {
        await end.CancelAsync();
        try
        {
            await step;
        }
        catch (Exception reason) when (reason is OperationCanceledException or StoreException)
        {
            // The next watch from the same token delivers what this one would have.
        }
    }

    private async Task StreamAsync(Exchange exchange, IAsyncEnumerator<WatchEvent> events, TimeSpan? heartbeat, CancellationTokenSource end)
    {
        var isLines = WatchFormat.Accepts(exchange.Headers, WatchFormat.Lines);
        var response = Reply.Start(exchange, StatusCodes.Status200OK);
        response.ContentType = isLines ? WatchFormat.Lines : WatchFormat.Events;
        if (heartbeat is not null)
        {
            response.Headers[HeaderNames.Heartbeat] = exchange.Headers[HeaderNames.Heartbeat];
        }

        // A buffering proxy would delay events.
        response.Headers["X-Accel-Buffering"] = "no";
        var stream = new WatchStream(exchange, _json, isLines) { RepeatsToken = heartbeat is null };
        var pending = Task.FromResult(true);
        try
        {
            // The first tick after an event sends nothing, so a stream is silent for up to two periods.
            using var alive = new PeriodicTimer(heartbeat / 2 ?? KeepAliveInterval, exchange.Facade.Time);
            var tick = alive.WaitForNextTickAsync(CancellationToken.None).AsTask();
            while (await pending)
            {
                await stream.SendAsync(events.Current, end.Token);
                pending = events.MoveNextAsync().AsTask();
                while (!pending.IsCompleted && await Task.WhenAny(pending, tick) == tick)
                {
                    tick = alive.WaitForNextTickAsync(CancellationToken.None).AsTask();
                    await stream.KeepAliveAsync();
                }
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested && !exchange.IsAbandoned)
        {
            await stream.SendAsync(Stopping, CancellationToken.None);
        }
        catch (StoreException stale) when (stale.Code == ErrorCode.AccessStale)
        {
            // The caller may still have its rights, so it should resume the watch.
            await stream.SendAsync(new WatchEvent(WatchEventKind.Unavailable) { Detail = stale.Message }, CancellationToken.None);
        }
        catch (StoreException failure)
        {
            await stream.FailAsync(ProblemDetails.Of(failure, isWrite: false));
        }
        finally
        {
            await EndAsync(pending, end);
        }
    }

    private static async Task PollAsync(Exchange exchange, IAsyncEnumerator<WatchEvent> events, TimeSpan wait, CancellationTokenSource end)
    {
        var token = events.Current.Token;
        var (page, last) = (new List<WatchEvent>(), (WatchEvent?)null);
        var bytes = 0L;
        var next = events.MoveNextAsync().AsTask();
        await using (exchange.Facade.Time.CreateTimer(static source => ((CancellationTokenSource)source!).Cancel(), end, wait, Timeout.InfiniteTimeSpan))
        {
            try
            {
                // Wait for the first change, then add those that are already available.
                for (; (page.Count == 0 || next.IsCompleted) && bytes < MaxPageBytes && await next; next = events.MoveNextAsync().AsTask())
                {
                    last = events.Current;
                    token = last.Token ?? token;
                    if (last.Kind == WatchEventKind.Change)
                    {
                        page.Add(last);
                        bytes += last.Changes!.CountBytes();
                    }
                    else if (last.Detail is not null)
                    {
                        break;
                    }
                }
            }
            catch (OperationCanceledException) when (!exchange.IsAbandoned)
            {
                // The wait timed out, or the process is stopping. The next request continues from the token.
            }
            catch (StoreException) when (page.Count > 0)
            {
                // The caller gets these changes first. The next request meets the same failure.
            }
        }

        await EndAsync(next, end);

        await (page.Count == 0 && last is { Detail: not null }
            ? Reply.ProblemAsync(exchange, ProblemOf(last))
            : SendPageAsync(exchange, page, token));
    }

    private static Problem ProblemOf(WatchEvent end) => end.Kind == WatchEventKind.Compacted
        ? new Problem(ProblemTypes.Compacted, end.Detail!) { Oldest = end.Oldest }
        : new Problem(ProblemTypes.Unavailable, end.Detail!);

    private static async Task SendPageAsync(Exchange exchange, List<WatchEvent> page, string? token)
    {
        await exchange.ReserveAnswerAsync(page.Sum(WatchJson.MemoryOf));
        Reply.Start(exchange, StatusCodes.Status200OK).ContentType = Texts.Json;
        if (exchange.IsHead)
        {
            return;
        }

        var stream = new JsonStream(exchange);
        stream.Writer.WriteStartObject();
        stream.Writer.WriteStartArray("events"u8);
        foreach (var item in page)
        {
            await WatchJson.SendAsync(stream, item, withName: true);
        }

        stream.Writer.WriteEndArray();
        stream.Writer.WriteString("next"u8, token ?? string.Empty);
        stream.Writer.WriteEndObject();
        await stream.CompleteAsync();
    }
}
