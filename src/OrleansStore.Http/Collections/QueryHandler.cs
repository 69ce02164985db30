using Microsoft.AspNetCore.Http;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Http.Collections;

/// <summary>Answers a query of an index.</summary>
internal static class QueryHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var parameters = exchange.ReadQuery(ConsistencyText.Parameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter);
        if (!ReadLevel.TryRead(parameters.NonEmpty(0), parameters.NonEmpty(1), parameters.NonEmpty(2), isNow: true, out var level, out var problem))
        {
            throw new ProblemException(problem);
        }

        exchange.Use(level);
        var query = QueryJson.Read(await exchange.ReadContentAsync(CollectionPaths.MaxBodyBytes));
        var request = new QueryIndexRequest(CollectionTarget.Read(exchange).Name, query)
        {
            ReservePage = exchange.Answer.ReservePage,
            Consistency = level.Consistency,
        };
        var page = await exchange.ExecuteAsync(request, isWrite: false);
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
