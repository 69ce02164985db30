using OrleansStore.Service.Requests;

namespace OrleansStore.Service;

/// <summary>Short forms of the requests for records, for the features that are built from them. Each passes the pipeline with the given context.</summary>
internal static class RecordSteps
{
    public static ValueTask<StoreReply<ReadResult>> ReadAsync(
        this IStoreService store, StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new GetRequest(key, consistency), context, cancellationToken);

    public static ValueTask<StoreReply<WriteResult>> WriteAsync(
        this IStoreService store, Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new CommitRequest(transaction, callersId), context, cancellationToken);

    public static ValueTask<ScanReply> ScanAsync(this IStoreService store, ScanRequest request, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new ScanPageRequest(request), context, cancellationToken);

    public static ValueTask<PrefixDeletionResult> DeletePrefixAsync(
        this IStoreService store, PrefixDeletion request, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new DeletePrefixRequest(request), context, cancellationToken);

    public static ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        this IStoreService store, StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new GetOutcomeRequest(key, requestId, firstSent), context, cancellationToken);
}
