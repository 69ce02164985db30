using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.KeyValue;

/// <summary>GET and HEAD of a key.</summary>
internal static class ReadHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        if (!KeyRequest.TryRead(exchange.Target, kind: null, out var request, out var problem) ||
            !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        exchange.Use(request.Level);
        (var record, problem) = await FindAsync(exchange, request);
        await (record is null ? Reply.ProblemAsync(exchange, problem!) : AnswerAsync(exchange, record, conditions));
    }

    /// <summary>Returns the record that a request names, or else the reason why there is none.</summary>
    public static ValueTask<(StoreRecord? Record, Problem? Problem)> FindAsync(Exchange exchange, in KeyRequest request) => request.Moment.IsNow
        ? FindPresentAsync(exchange, new GetRequest(request.Key, request.Consistency) { PrefersNearby = exchange.Prefers("read", "nearby") })
        : FindPastAsync(exchange, request);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<(StoreRecord?, Problem?)> FindPresentAsync(Exchange exchange, GetRequest request)
    {
        var reply = await exchange.ExecuteAsync(request, isWrite: false);
        exchange.Identify(reply.Bucket, reply.RequestId);
        var wasServed = reply.Result.Status is ReadStatus.Found or ReadStatus.NotFound;
        if (wasServed && request.Consistency != ReadConsistency.Linearizable)
        {
            exchange.Response.Headers[HeaderNames.AppliedIndex] = reply.Result.AppliedIndex.Value.ToString(CultureInfo.InvariantCulture);
        }

        return reply.Result is { Status: ReadStatus.Found, Record: { } record }
            ? (record, null)
            : (null, ProblemDetails.Of(reply.Result.Status, reply.Result.RetryAfter, request.Consistency));
    }

    /// <summary>Reads a past version of the record with a scan of this one key.</summary>
    private static async ValueTask<(StoreRecord?, Problem?)> FindPastAsync(Exchange exchange, KeyRequest request)
    {
        var key = KeyRange.Of(request.Key);
        var scan = new ScanRequest(key.Namespace, default, key.Start, key.End, limit: 1, consistency: request.Consistency) { Moment = request.Moment };
        var reply = await exchange.ExecuteAsync(new ScanPageRequest(scan), isWrite: false);
        return reply is { Status: ReadStatus.Found, Records: [var record] } ? (record, null)
            : (null, reply.Status == ReadStatus.Found ? ProblemDetails.Of(ReadStatus.NotFound, retryAfter: null) : ProblemDetails.Of(reply, request.Moment));
    }

    public static Task AnswerAsync(Exchange exchange, StoreRecord record, RequestConditions conditions)
    {
        var headers = exchange.Response.Headers;
        var status = conditions.StatusOfRead(record.ModifyRevision);
        if (status == StatusCodes.Status412PreconditionFailed)
        {
            var detail = $"The record has revision {record.ModifyRevision.Value}, which If-Match does not list.";
            return Reply.ProblemAsync(exchange, new Problem(ProblemTypes.PreconditionFailed, detail));
        }

        // A cache may store the value, but must revalidate it on each use.
        headers.CacheControl = exchange.IsPrivate ? "private, no-cache" : "no-cache";
        headers.ETag = Texts.EntityTag(record.ModifyRevision);
        if (record.ExpiresAt is { } end)
        {
            headers[HeaderNames.Expires] = end.ToString();
        }

        if (record.Owner is { Kind: RecordOwnerKind.Lease } owner)
        {
            headers[HeaderNames.Lease] = new LeaseId(owner.Id).ToString();
        }

        if (record.Flags != 0)
        {
            headers[HeaderNames.Flags] = record.Flags.ToString(CultureInfo.InvariantCulture);
        }

        if (status == StatusCodes.Status304NotModified)
        {
            Reply.Start(exchange, status);
            return Task.CompletedTask;
        }

        // A value must not run as a page of this origin, or anyone with write access could run scripts here.
        headers.XContentTypeOptions = "nosniff";
        if (!IsInert(record.ContentType))
        {
            headers.ContentSecurityPolicy = "sandbox";
        }

        return Reply.ValueAsync(exchange, status, Texts.OfContentType(record.ContentType), record.Value);
    }

    private static bool IsInert(string contentType) => contentType is "" or Texts.DefaultContentType or Texts.Json or "text/plain";
}
