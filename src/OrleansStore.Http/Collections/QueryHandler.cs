using Microsoft.AspNetCore.Http;
using OrleansStore.Contract.Collections;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Http.Collections;

/// <summary>Answers a query of an index.</summary>
internal static class QueryHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var query = QueryJson.Read(await exchange.ReadBodyAsync(CollectionPaths.MaxBodyBytes));
        var request = new QueryIndexRequest(CollectionTarget.Read(exchange).Name, query) { ReservePage = exchange.Answer.ReservePage };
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
