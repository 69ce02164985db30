using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.KeyValue;

/// <summary>GET and HEAD of a key.</summary>
internal static class ReadHandler
{
    public static Task HandleAsync(Exchange exchange)
    {
        if (!KeyRequest.TryRead(exchange.Target, kind: null, out var request, out var problem) ||
            !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem))
        {
            return Reply.ProblemAsync(exchange, problem);
        }

        exchange.Use(request.Level);
        return request.Moment.IsNow
            ? AnswerPresentAsync(exchange, new GetRequest(request.Key, request.Consistency) { PrefersNearby = exchange.Prefers("read", "nearby") }, conditions)
            : AnswerPastAsync(exchange, request, conditions);
    }

    private static async Task AnswerPresentAsync(Exchange exchange, GetRequest request, RequestConditions conditions)
    {
        var reply = await exchange.ExecuteAsync(request, isWrite: false);
        exchange.Identify(reply.Bucket, reply.RequestId);
        var wasServed = reply.Result.Status is ReadStatus.Found or ReadStatus.NotFound;
        if (wasServed && request.Consistency != ReadConsistency.Linearizable)
        {
            exchange.Response.Headers[HeaderNames.AppliedIndex] = reply.Result.AppliedIndex.Value.ToString(CultureInfo.InvariantCulture);
        }

        if (reply.Result is { Status: ReadStatus.Found, Record: { } record })
        {
            await AnswerAsync(exchange, record, conditions);
        }
        else
        {
            await Reply.ProblemAsync(exchange, ProblemDetails.Of(reply.Result.Status, reply.Result.RetryAfter, request.Consistency));
        }
    }

    /// <summary>Responds with a past version of the record, which it reads with a scan of this one key.</summary>
    private static async Task AnswerPastAsync(Exchange exchange, KeyRequest request, RequestConditions conditions)
    {
        var key = KeyRange.Of(request.Key);
        var scan = new ScanRequest(key.Namespace, default, key.Start, key.End, limit: 1, consistency: request.Consistency) { Moment = request.Moment };
        var reply = await exchange.ExecuteAsync(new ScanPageRequest(scan), isWrite: false);
        await (reply is { Status: ReadStatus.Found, Records: [var record] } ? AnswerAsync(exchange, record, conditions)
            : reply.Status == ReadStatus.Found ? Reply.ProblemAsync(exchange, ProblemDetails.Of(ReadStatus.NotFound, retryAfter: null))
            : Reply.ProblemAsync(exchange, ProblemDetails.Of(reply, request.Moment)));
    }

    private static Task AnswerAsync(Exchange exchange, StoreRecord record, RequestConditions conditions)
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
