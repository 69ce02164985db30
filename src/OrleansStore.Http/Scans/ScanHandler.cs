using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Scans;

/// <summary>GET and HEAD of a range of keys.</summary>
internal static class ScanHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var query = ScanQuery.Read(exchange);
        exchange.Use(query.Level);

        var (page, refusal) = await ReadAsync(exchange, query);
        using (page)
        {
            await (page is null ? Reply.ProblemAsync(exchange, refusal!) : WriteAsync(exchange, page, query));
        }
    }

    // This is a separate method so that no reference to the store's reply stays alive while the client reads the page.
    private static async Task<(PendingPage? Page, Problem? Problem)> ReadAsync(Exchange exchange, ScanQuery query)
    {
        var answers = exchange.Facade.Answers;
        var (includesValues, reserved, left) = (query.IncludeValues && !exchange.IsHead, 0L, 0L);
        try
        {
            var reply = await exchange.ExecuteAsync(new ScanPageRequest(PageOf(AnswerLease.LeastPageBytes)) { Reserve = Reserve }, isWrite: false);
            if (reply.Status != ReadStatus.Found)
            {
                return (null, ProblemDetails.Of(reply, query.Moment, query.Level.Consistency));
            }

            left = 0;
            return (new PendingPage(answers, reply, reserved, exchange.Facade.Time.GetTimestamp()), null);
        }
        finally
        {
            answers.Return(left);
        }

        ScanRequest Reserve()
        {
            // Without values a page is small, whatever the values are.
            var mostBytes = includesValues ? ScanRequest.MaxPageBytes : query.Limit * (StoreLimits.MaxKeyBytes + StoreLimits.MaxContentTypeBytes);
            var pageBytes = exchange.Answer.TakePage(Math.Min(ScanRequest.MaxPageBytes, mostBytes), out reserved);
            left = reserved;
            return PageOf(pageBytes);
        }

        ScanRequest PageOf(int bytes) => new ScanRequest(
            NamespaceId.Default, query.Range.Prefix, query.Range.Start, query.Range.End, query.Limit, bytes, includesValues, query.Level.Consistency)
        {
            Moment = query.Moment,
            IsDescending = query.IsDescending,
        }.ContinueAt(query.Position);
    }

    private static async Task WriteAsync(Exchange exchange, PendingPage page, ScanQuery query)
    {
        var response = Reply.Start(exchange, StatusCodes.Status200OK);
        response.ContentType = Texts.Json;
        if (exchange.IsHead)
        {
            return;
        }

        var stream = new JsonStream(exchange);
        stream.Writer.WriteStartObject();
        stream.Writer.WriteStartArray("items"u8);
        while (page.Take() is { } record)
        {
            stream.Writer.WriteStartObject();
            JsonText.WriteRecord(stream.Writer, record);
            if (query.IncludeValues)
            {
                await stream.WriteBase64Async("value", record.Value);
            }

            stream.Writer.WriteEndObject();
            if (stream.IsFull)
            {
                await stream.FlushAsync();
            }
        }

        stream.Writer.WriteEndArray();
        stream.Writer.WriteString("next"u8, page.Next is { } next ? ScanCursor.Write(query.Range, query.Moment, next.Span, query.IsDescending) : null);
        if (page.Revision != Revision.None)
        {
            stream.Writer.WriteNumber("revision"u8, page.Revision.Value);
        }

        if (page.LostBuckets > 0)
        {
            stream.Writer.WriteNumber("lostBuckets"u8, page.LostBuckets);
        }

        if (page.Gap is { } gap)
        {
            stream.Writer.WriteNumber("incompleteBuckets"u8, gap.Buckets);
            stream.Writer.WriteString("completeSince"u8, gap.CompleteSince.ToString());
        }

        stream.Writer.WriteEndObject();
        await stream.CompleteAsync();
    }
}
