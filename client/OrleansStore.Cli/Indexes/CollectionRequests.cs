using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary>The requests for collections. The public API has them only for typed documents.</summary>
internal static class CollectionRequests
{
    private const int CollectionsPerPage = 100;

    public static ValueTask<CollectionStatus> ChangeCollectionAsync(
        this IStore store, string name, CollectionChange change, CancellationToken cancellationToken) =>
        TransportOf(store).ExecuteAsync(new Request.Collection(name, change), cancellationToken);

    public static ValueTask<CollectionPage> ListCollectionsAsync(this IStore store, string prefix, string? start, CancellationToken cancellationToken) =>
        TransportOf(store).ExecuteAsync(new Request.ListCollections(prefix, start, CollectionsPerPage), cancellationToken);

    public static ValueTask<IndexPage> QueryIndexAsync(
        this IStore store, string name, IndexQuery query, ReadOptions options, CancellationToken cancellationToken) =>
        TransportOf(store).ExecuteAsync(new Request.QueryIndex(name, query, options), cancellationToken);

    public static ValueTask<IndexDifferences> VerifyIndexAsync(
        this IStore store, string name, string index, string? cursor, CancellationToken cancellationToken) =>
        TransportOf(store).ExecuteAsync(new Request.VerifyIndex(name, index, cursor), cancellationToken);

    private static ITransport TransportOf(IStore store) => ((IForwardingStore)store).Transport;
}
