using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests.Jobs;

namespace OrleansStore.Http.Queues;

/// <summary>Answers the operations on queues.</summary>
/// <param name="stopping">Ends the waits of claims.</param>
internal sealed class QueueHandler(CancellationToken stopping)
{
    private const string Cursor = "cursor";
    private const string Limit = "limit";
    private const string Now = "now";

    public async Task HandleAsync(Exchange exchange, QueueAction action)
    {
        var segments = exchange.Target.Path[QueueCall.Root.Length..].ToString().Split('/');
        var body = QueueCall.BodyTypeOf(action) == typeof(QueueQuery)
            ? ReadQuery(exchange, action)
            : QueueCall.ReadBody(action, await exchange.ReadBodyAsync(QueueLimits.MaxBodyBytesOf(action), hasIdentity: true));
        var call = new QueueCall(
            action, segments.Length > 1 ? KeyText.Decode(segments[1], "name") : "", body, segments.Length > 3 ? KeyText.Decode(segments[3], "id") : "");
        var request = QueueRequests.Of(call, exchange.Identity, TraceOf(exchange));
        var answer = await (call.Wait > TimeSpan.Zero ? WaitAsync(exchange, request) : exchange.ExecuteAsync(request, isWrite: !call.IsRead));
        var json = QueueJson.Write(answer);

        // The jobs of a claim have started, so its answer cannot be refused.
        exchange.Answer.Resize(json.Length, mayRefuse: call.IsRead);
        await Reply.BytesAsync(exchange, StatusCodes.Status200OK, Texts.Json, json);
    }

    /// <summary>Returns the W3C trace parent that a new job keeps; null for none.</summary>
    public static string? TraceOf(Exchange exchange) =>
        exchange.Headers.TraceParent.ToString() is var trace && ActivityContext.TryParse(trace, traceState: null, out _) ? trace : null;

    private static QueueQuery ReadQuery(Exchange exchange, QueueAction action)
    {
        string[] names = action switch
        {
            QueueAction.ListQueues => [Route.PrefixParameter, Cursor, Limit],
            QueueAction.ListJobs => ["state", Cursor, Limit, Now],
            QueueAction.ListSchedules => [Cursor, Limit],
            QueueAction.Count => [Now],
            _ => [],
        };
        var query = exchange.ReadQuery(names);
        ProblemException.ThrowIfAny(action == QueueAction.DeleteSchedule ? RequestHeaders.ReadIdentity(exchange) : null);
        return new QueueQuery(
            Find(Route.PrefixParameter) ?? Find("state"),
            Find(Cursor),
            Array.IndexOf(names, Limit) is >= 0 and var limit ? query.Limit(limit) : 1,
            Find(Now) is { } now ? ValueText.ParseTime(now) : null);

        string? Find(string name) => Array.IndexOf(names, name) is >= 0 and var at && query.NonEmpty(at) is { } text ? KeyText.Decode(text, name) : null;
    }

    /// <summary>A waiting claim counts against the limit of watches, and not against that of running requests.</summary>
    private async ValueTask<object> WaitAsync(Exchange exchange, StoreRequest<object> request)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(exchange.Http.RequestAborted, stopping);
        var context = exchange.Enter(isWrite: true);
        exchange.Leave();
        try
        {
            return await exchange.Store.ExecuteAsync(request, context, end.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            throw new StoreException(ErrorCode.Unavailable, "This server is stopping. Claim at another one.", isTransient: true);
        }
    }
}
