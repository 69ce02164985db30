using System.Text.Json;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Files;
using OrleansStore.Indexes;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests.Collections;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Routing;

/// <summary>Translates one message about collections into a request to this silo's pipeline.</summary>
/// <param name="enterAsync">Authenticates the caller for an operation, and opens the keyspace.</param>
/// <param name="memory">Limits the size of a page.</param>
internal sealed class CollectionCall(Func<string, ReadTerms, ValueTask<(IStoreService Store, RequestContext Context)>> enterAsync, CallMemory memory)
{
    private static readonly ReadTerms Latest = new();

    /// <summary>Returns the <see cref="RouterAnswer{T}"/> of the message's result type; null if the message is not about collections.</summary>
    public async ValueTask<object?> TranslateAsync(object message) => message switch
    {
        QueryDocuments query => await AnswerAsync(() => RequestOf(query.Name, QueryJson.Read(query.Body), query.Terms), IndexPageMessage.Of, query.Terms),
        QueryIndex query => await AnswerAsync(() => RequestOf(query.Name, query.ToQuery(), Latest), IndexPageMessage.Of),
        ChangeCollection change => await AnswerAsync(
            () => new CollectionRequest(change.Name, change.ToChange()) { PrefersNearby = change.PrefersNearby }, CollectionMessage.Of),
        ListCollections list => await AnswerAsync(() => new ListCollectionsRequest(list.Prefix, list.Start, list.Limit), CollectionsMessage.Of),
        VerifyIndex verify => await AnswerAsync(() => new VerifyIndexRequest(verify.Name, verify.Index, verify.Cursor), DifferencesMessage.Of),
        _ => null,
    };

    private QueryIndexRequest RequestOf(string name, IndexQuery query, ReadTerms terms) =>
        new(name, query) { ReservePage = bytes => (int)Math.Min(bytes, memory.PageBytes), Consistency = terms.Consistency };

    private async ValueTask<RouterAnswer<T>> AnswerAsync<TReply, T>(Func<StoreRequest<TReply>> create, Func<TReply, T> translate, ReadTerms? terms = null)
        where T : class
    {
        try
        {
            var request = create();
            var (store, context) = await enterAsync(request.OperationName ?? "collection", terms ?? Latest);
            var result = translate(await store.ExecuteAsync(request, context, CancellationToken.None));
            return new RouterAnswer<T> { Result = result, Position = terms is null ? null : context.Seen?.ToString() };
        }
        catch (Exception invalid) when (invalid is JsonException or MalformedJsonException)
        {
            return new RouterAnswer<T> { Refusal = ErrorCode.BadRequest, Detail = "A value or definition in the request is not JSON." };
        }
        catch (StoreException failure)
        {
            // A build can take much longer than the retries of a call.
            return failure.Code == ErrorCode.IndexNotReady ? new() { Refusal = failure.Code, Detail = failure.Message } : FileAnswers.Of<T>(failure);
        }
    }
}
