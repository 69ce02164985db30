using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for collections and their indexes. All are idempotent.</summary>
internal static class CollectionCalls
{
    private const string Feature = "indexes";

    public static JsonCall<CollectionStatus> Change(Request.Collection request) => new(
        new("collection", HttpMethod.Put, CollectionPaths.Collection(request.Name, request.PrefersNearby), CollectionJson.WriteChange(request.Change)),
        static (_, body) => CollectionJson.ReadStatus(body))
    {
        NewFeature = Feature,
    };

    public static JsonCall<CollectionPage> List(Request.ListCollections request) => new(
        new("list-collections", HttpMethod.Get, CollectionPaths.List(request.Prefix, request.Start, request.Limit)),
        static (_, body) => CollectionJson.ReadPage(body))
    {
        NewFeature = Feature,
    };

    public static JsonCall<IndexPage> Query(Request.QueryIndex request) => new QueryCall(request) { NewFeature = Feature };

    public static JsonCall<IndexDifferences> Verify(Request.VerifyIndex request) => new(
        new("verify-index", HttpMethod.Get, CollectionPaths.Verify(request.Name, request.Index, request.Cursor)),
        static (_, body) => CollectionJson.ReadDifferences(body))
    {
        NewFeature = Feature,
    };

    public static JsonCall<IReadOnlyList<PutResultEntry>> Put(Request.PutDocuments request) => new PutDocumentsCall(request) { NewFeature = "documents" };

    private static string TargetOf(Request.QueryIndex request) =>
        request.Options is { Consistency: not ReadConsistency.Linearizable } options
            ? $"{CollectionPaths.Query(request.Name)}?{KeyTarget.QueryOf(options.Consistency, options.Seen, options.MaxStaleness)}"
            : CollectionPaths.Query(request.Name);

    private sealed class PutDocumentsCall(Request.PutDocuments request) : JsonCall<IReadOnlyList<PutResultEntry>>(
        new("put-documents", HttpMethod.Post, CollectionPaths.Collection(request.Name) + CollectionPaths.DocumentsSuffix, request.Body),
        (_, body) => ContractJson.Read<PutDocumentsAnswer>(body).Results is var results && results.Count == request.Documents
            ? results
            : throw new FormatException("The response does not have one result for each document."))
    {
        public override bool PrefersLongAttempts => true;

        public override HttpRequestMessage CreateMessage(Endpoint endpoint)
        {
            var message = base.CreateMessage(endpoint);
            message.Headers.Add(HeaderNames.IdempotencyKey, request.IdempotencyKey);
            return message;
        }
    }

    private sealed class QueryCall(Request.QueryIndex request) : JsonCall<IndexPage>(
        new("query", HttpMethod.Post, TargetOf(request), QueryJson.Write(request.Query)), static (_, body) => PageJson.Read(body))
    {
        public override bool IsMultiplexed => true;

        // A count may read many documents.
        public override bool PrefersLongAttempts { get; } = request.Query.Counts;
    }
}
