using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Scans;

/// <summary>GET and HEAD of a range of keys.</summary>
internal static class ScanHandler
{
    // While the store assembles a page, it holds up to about three times the page size: the replies of the buckets and the selected records.
    private const int GatheringFactor = 3;
    private const int LeastPageBytes = 64 * 1024;

    public static async Task HandleAsync(Exchange exchange)
    {
        var query = ScanQuery.Read(exchange);
        exchange.Use(query.Level);

        // Without values a page is small, whatever the values are.
        var answers = exchange.Facade.Answers;
        var mostBytes = query.IncludeValues && !exchange.IsHead
            ? ScanRequest.MaxPageBytes
            : query.Limit * (StoreLimits.MaxKeyBytes + StoreLimits.MaxContentTypeBytes);
        var reserved = answers.Take(
            GatheringFactor * Math.Min(LeastPageBytes, mostBytes), GatheringFactor * Math.Min(ScanRequest.MaxPageBytes, mostBytes));
        if (reserved == 0)
        {
            await Reply.ProblemAsync(exchange, Problem.Throttled(AnswerBudget.Refusal));
            return;
        }

        var (page, refusal) = await ReadAsync(exchange, query, reserved);
        using (page)
        {
            await (page is null ? Reply.ProblemAsync(exchange, refusal!) : WriteAsync(exchange, page, query));
        }
    }

    // This is a separate method so that no reference to the store's reply stays alive while the client reads the page.
    private static async Task<(PendingPage? Page, Problem? Problem)> ReadAsync(Exchange exchange, ScanQuery query, long reserved)
    {
        var answers = exchange.Facade.Answers;
        var left = reserved;
        try
        {
            var request = new ScanRequest(
                NamespaceId.Default,
                query.Range.Prefix,
                query.Position.Length > 0 ? query.Position : query.Range.Start,
                query.Range.End,
                query.Limit,
                (int)(reserved / GatheringFactor),
                includeValues: query.IncludeValues && !exchange.IsHead,
                consistency: query.Level.Consistency)
            {
                Moment = query.Moment,
            };
            var reply = await exchange.ExecuteAsync(new ScanPageRequest(request), isWrite: false);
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
        stream.Writer.WriteString("next"u8, page.Next is { } next ? ScanCursor.Write(query.Range, query.Moment, next.Span) : null);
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
