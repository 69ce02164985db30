using System.Collections.Immutable;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Scans;
using OrleansStore.Http.Targets;
using OrleansStore.Indexes;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Http.Collections;

/// <summary>Lists the documents of a collection in the order of their ids.</summary>
internal static class DocumentListHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery(
            ConsistencyText.Parameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter, "limit", "cursor", ReaderVersion.Parameter);
        var (consistency, version) = (QueryHandler.UseLevel(exchange, query), ReaderVersion.Read(query.NonEmpty(5)));
        var range = new KeyBounds(CollectionName.DocumentsOf(CollectionName.Encode(CollectionTarget.Read(exchange).Name)), [], []);
        byte[] position = [];
        if (query.NonEmpty(4) is { } cursor && !ScanCursor.TryRead(cursor, range, moment: default, out position))
        {
            throw ProblemException.BadRequest("The cursor is not from a list of this collection. Pass the cursor of its previous page.");
        }

        var limit = query.Limit(3);
        var request = new ScanPageRequest(PageOf(QueryIndexRequest.MaxPageBytes))
        {
            Reserve = () => PageOf(exchange.Answer.ReservePage(QueryIndexRequest.MaxPageBytes)),
        };
        var reply = await exchange.ExecuteAsync(request, isWrite: false);
        if (reply.Status != ReadStatus.Found)
        {
            throw new ProblemException(ProblemDetails.Of(reply, moment: default, consistency));
        }

        version?.RequireReadable(reply.Records);
        var next = reply.Next is { } start ? ScanCursor.Write(range, moment: default, start.Span) : null;
        await QueryHandler.WriteAsync(exchange, new IndexPage(ImmutableArray.CreateRange(reply.Records, AsJson), next));

        ScanRequest PageOf(int bytes) =>
            new ScanRequest(NamespaceId.Default, range.Prefix, default, default, limit, bytes, includeValues: true, consistency).ContinueAt(position);
    }

    // No bucket has checked the records that were put before their collection existed.
    private static StoreRecord AsJson(StoreRecord record)
    {
        using var json = DocumentJson.TryParse(record.Value);
        return json is null ? record with { Value = "null"u8.ToArray() } : record;
    }
}
