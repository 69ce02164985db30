using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Batches;

/// <summary>Reads many records. The result is null if a proxy refuses the route.</summary>
internal sealed class GetManyCall(StoreKey[] keys, ReadOptions options) : ReadCall<BatchedRead[]?>
{
    private readonly byte[] _body = ContractJson.Write(new GetManyBody(keys));
    private readonly string _query = KeyTarget.QueryOf(options.Consistency, options.Seen, options.MaxStaleness);

    public override string Operation => "get-many";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) =>
        new(HttpMethod.Post, endpoint.Address(_query.Length == 0 ? "/v1/batch/get" : $"/v1/batch/get?{_query}"))
        {
            Content = new RequestBody(_body, RequestBody.Json),
        };

    protected override bool IsAnswer(HttpStatusCode status) =>
        status is HttpStatusCode.OK or HttpStatusCode.Forbidden or HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed;

    protected override async ValueTask<BatchedRead[]?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.StatusCode != HttpStatusCode.OK)
        {
            return null;
        }

        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        var results = ContractJson.Read<GetManyAnswer>(body.Span).Results;
        return results.Count == keys.Length ? [.. results.Select(ToRead)] : throw new FormatException("The response does not have one result for each key.");
    }

    private BatchedRead ToRead(GetResultEntry result, int index) => result.Record switch
    {
        null => new(IsRead: WireNames.ParseErrorCode(result.Code) == ErrorCode.NotFound, Item: null),
        { Value: { } value } record when value.Length == record.Size && record.Key == keys[index] => new(
            IsRead: true,
            new StoreItem(keys[index], record.Revision, value, value.Length, record.ContentType)
            {
                ExpiresAt = record.Expires?.ToOffset(), Lease = record.Lease, Flags = record.Flags ?? 0,
            }),
        _ => throw new FormatException($"Result {index} of the response has another key, or does not have its whole value."),
    };
}
