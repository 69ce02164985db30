using Microsoft.AspNetCore.Http;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Indexes;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Http.Collections;

/// <summary>Answers a query of an index.</summary>
internal static class QueryHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var consistency = UseLevel(exchange, exchange.ReadQuery(ConsistencyText.Parameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter));
        var query = QueryJson.Read(await exchange.ReadContentAsync(CollectionPaths.MaxBodyBytes));
        var request = new QueryIndexRequest(CollectionTarget.Read(exchange).Name, query)
        {
            ReservePage = exchange.Answer.ReservePage,
            Consistency = consistency,
        };
        await WriteAsync(exchange, await exchange.ExecuteAsync(request, isWrite: false));
    }

    /// <summary>Applies the first three parameters, which are the consistency, the position and the staleness. Returns the consistency.</summary>
    public static ReadConsistency UseLevel(Exchange exchange, QueryParameters query)
    {
        if (!ReadLevel.TryRead(query.NonEmpty(0), query.NonEmpty(1), query.NonEmpty(2), isNow: true, out var level, out var problem))
        {
            throw new ProblemException(problem);
        }

        exchange.Use(level);
        return level.Consistency == ReadConsistency.Uncommitted
            ? throw ProblemException.BadRequest("Uncommitted documents cannot be listed or queried. Use the consistency eventual.")
            : level.Consistency;
    }

    public static async Task WriteAsync(Exchange exchange, IndexPage page)
    {
        exchange.Answer.Resize(page.Documents.Sum(static record => (long)record.Key.Bytes.Length + record.Value.Length), mayRefuse: true);
        ClientHints.OfferMultiplexing(exchange);
        Reply.Start(exchange, StatusCodes.Status200OK).ContentType = Texts.Json;
        var stream = new JsonStream(exchange);
        PageJson.WriteStart(stream.Writer);
        foreach (var document in page.Documents)
        {
            PageJson.WriteDocument(stream.Writer, document);
            if (stream.IsFull)
            {
                await stream.FlushAsync();
            }
        }

        PageJson.WriteEnd(stream.Writer, page);
        await stream.CompleteAsync();
    }
}
