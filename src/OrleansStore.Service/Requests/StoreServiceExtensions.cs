using System.Security.Claims;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Requests;

/// <summary>Executes requests on a store service. This is all that a front does with one, besides opening a keyspace and reading its properties.</summary>
internal static class StoreServiceExtensions
{
    /// <summary>Returns the access control of the process; null for a service that an application implemented.</summary>
    public static AccessControl? FindAccessControl(this IStoreService store) => (store as IRequestExecutor)?.Access;

    /// <inheritdoc cref="IRequestExecutor.Admission"/>
    public static FairGate? FindAdmission(this IStoreService store) => (store as IRequestExecutor)?.Admission;

    /// <inheritdoc cref="IRequestExecutor.FanOut"/>
    public static FanOut GetFanOut(this IStoreService store) => (store as IRequestExecutor)?.FanOut ?? FanOut.Narrow;

    /// <inheritdoc cref="IRequestExecutor.FindRoute"/>
    public static RouteHint? FindRoute(this IStoreService store, BucketId bucket) => (store as IRequestExecutor)?.FindRoute(bucket);

    /// <inheritdoc cref="IRequestExecutor.RefreshRoutesAsync"/>
    public static ValueTask RefreshRoutesAsync(this IStoreService store, CancellationToken cancellationToken) =>
        (store as IRequestExecutor)?.RefreshRoutesAsync(cancellationToken) ?? default;

    /// <inheritdoc cref="IRequestExecutor.ExecuteAsync"/>
    public static ValueTask<TResult> ExecuteAsync<TResult>(
        this IStoreService store, StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken) =>
        store is IRequestExecutor pipeline ? pipeline.ExecuteAsync(request, context, cancellationToken) : Forward(store, request, context, cancellationToken);

    /// <inheritdoc cref="IRequestExecutor.StreamAsync(WatchRequest, RequestContext, CancellationToken)"/>
    public static IAsyncEnumerable<WatchEvent> StreamAsync(
        this IStoreService store, WatchRequest request, RequestContext context, CancellationToken cancellationToken) =>
        store is IRequestExecutor pipeline
            ? pipeline.StreamAsync(request, context, cancellationToken)
            : store.WatchAsync(request, context.Principal, cancellationToken);

    /// <inheritdoc cref="IRequestExecutor.StreamAsync(WatchRequest, ClaimsPrincipal, CancellationToken)"/>
    public static IAsyncEnumerable<WatchEvent> StreamAsync(
        this IStoreService store, WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken) =>
        store is IRequestExecutor pipeline
            ? pipeline.StreamAsync(request, principal, cancellationToken)
            : store.WatchAsync(request, principal, cancellationToken);

    /// <summary>
    /// Calls the matching method of a service that an application implemented, for example to decorate ours. A new request needs no case here, because
    /// <see cref="IStoreService"/> gets no more methods.
    /// </summary>
    private static ValueTask<TResult> Forward<TResult>(IStoreService store, StoreRequest<TResult> request, RequestContext context, CancellationToken token)
    {
#pragma warning disable CA2012 // Each task is boxed only to convert its type, and is returned once.
        object result = request switch
        {
            CompositeRequest<TResult> composite => composite.RunAsync(store, context, token),
            GetRequest get => store.ReadAsync(get.Key, get.Consistency, context, token),
            CommitRequest write => store.WriteAsync(write.Transaction, write.Identity, context, token),
            ScanPageRequest page => store.ScanAsync(page.Begin(), context, token),
            DeletePrefixRequest delete => store.DeletePrefixAsync(delete.Deletion, context, token),
            GetOutcomeRequest outcome => store.GetOutcomeAsync(outcome.Key, outcome.RequestId, outcome.FirstSent, context, token),
            KeepLeasesRequest keep => store.KeepLeasesAsync(keep.Leases, context, token),
            EndpointsRequest => store.GetEndpointsAsync(context, token),
            StatusRequest => store.GetStatusAsync(),
            StopAdviceRequest => store.AdviseStopAsync(),
            VersionRequest => store.GetVersionAsync(),
            FinalizeUpgradeRequest => store.FinalizeUpgradeAsync(token),
            TopologyRequest => store.GetTopologyAsync(),
            ChangeDatacenterRequest change => store.ChangeDatacenterAsync(change.Change, token),
            ListKeyspacesRequest => store.ListKeyspacesAsync(token),
            KeyspaceUsageRequest => store.GetUsageAsync(token),
            PutKeyspaceRequest put => store.PutKeyspaceAsync(put.Spec, token),
            DeleteKeyspaceRequest delete => DeleteKeyspaceAsync(store, delete, token),
            AdvanceRevisionsRequest advance => store.AdvanceRevisionsAsync(advance.FirstBucket, context, token),
            _ => throw new StoreException(ErrorCode.Unavailable, $"This store does not support the operation '{request.OperationName}'."),
        };
#pragma warning restore CA2012
        return (ValueTask<TResult>)result;
    }

    private static async ValueTask<bool> DeleteKeyspaceAsync(IStoreService store, DeleteKeyspaceRequest request, CancellationToken token)
    {
        await (request.Abandons ? store.AbandonKeyspaceAsync(request.Name, token) : store.DeleteKeyspaceAsync(request.Name, token));
        return true;
    }
}
