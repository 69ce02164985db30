using OrleansStore.Client.Pipeline;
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

    private static string TargetOf(Request.QueryIndex request) =>
        request.Options is { Consistency: not ReadConsistency.Linearizable } options
            ? $"{CollectionPaths.Query(request.Name)}?{KeyTarget.QueryOf(options.Consistency, options.Seen, options.MaxStaleness)}"
            : CollectionPaths.Query(request.Name);

    private sealed class QueryCall(Request.QueryIndex request) : JsonCall<IndexPage>(
        new("query", HttpMethod.Post, TargetOf(request), QueryJson.Write(request.Query)), static (_, body) => PageJson.Read(body))
    {
        public override bool IsMultiplexed => true;

        // A count may read many documents.
        public override bool PrefersLongAttempts { get; } = request.Query.Counts;
    }
}
