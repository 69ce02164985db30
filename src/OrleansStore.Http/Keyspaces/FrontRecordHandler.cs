using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Keyspaces;

/// <summary>Lets an export read the records of the fronts, and an import write them. Repeating a request is harmless, so it needs no id.</summary>
internal static class FrontRecordHandler
{
    // The longest value in base64, the longest key with every byte escaped, and a margin for the other members.
    private const int MaxBodyBytes = (4 * ((StoreLimits.DefaultMaxValueBytes / 3) + 1)) + (3 * StoreLimits.MaxKeyBytes) + 4096;
    private const int MaxStartBytes = StoreLimits.MaxKeyBytes + 1;

    public static async Task ListAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("start", "consistency");
        var decoding = PercentEncoding.Decode(query[0], MaxStartBytes, out var start);
        var consistency = query[1] switch
        {
            null or "linearizable" => ReadConsistency.Linearizable,
            "uncommitted" => ReadConsistency.Uncommitted,
            _ => throw ProblemException.BadRequest("consistency must be linearizable or uncommitted."),
        };
        var page = decoding == PercentDecoding.Decoded
            ? await exchange.ExecuteAsync(new ListFrontRecordsRequest(start, consistency), isWrite: false)
            : throw ProblemException.BadRequest(PercentEncoding.Describe(decoding, "start", MaxStartBytes));
        if (page.Status != ReadStatus.Found)
        {
            throw new ProblemException(ProblemDetails.Of(page.Status, page.RetryAfter, consistency));
        }

        var records = page.Records.Where(static record => record.Owner is null).Select(static record => new FrontRecordBody(
            record.Key, record.Value.ToArray(), record.ContentType.Length == 0 ? null : record.ContentType, record.Flags, record.ExpiresAt));
        await Reply.JsonAsync(exchange, new FrontRecordsAnswer([.. records], page.Next is { } next ? PercentEncoding.Encode(next.Span) : null));
    }

    public static async Task PutAsync(Exchange exchange)
    {
        var body = StrictBody.Read<FrontRecordBody>(await exchange.ReadBodyAsync(MaxBodyBytes));
        var request = new PutFrontRecordRequest(body.Key, body.Value)
        {
            ContentType = body.ContentType,
            ExpiresAt = body.Expires,
            Flags = body.Flags <= uint.MaxValue ? (uint)body.Flags : throw new MalformedJsonException($"The flags must be at most {uint.MaxValue}.", "/flags"),
            OnlyIfAbsent = body.IfAbsent,
        };
        var result = (await exchange.ExecuteAsync(request, isWrite: true)).Result;
        await (result.Status == WriteStatus.Applied
            ? Reply.NoContentAsync(exchange)
            : Reply.ProblemAsync(exchange, ProblemDetails.Of(result, exchange.Store.Shortage)));
    }
}
