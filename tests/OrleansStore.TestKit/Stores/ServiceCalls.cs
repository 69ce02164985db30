using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Status;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore;

/// <summary>Short forms of the requests that many tests make. Those without a caller act as the store itself.</summary>
internal static class ServiceCalls
{
    public static ValueTask<StoreStatus> GetStatusAsync(this IStoreService store) =>
        store.ExecuteAsync(new StatusRequest(), InternalPrincipal.Context, CancellationToken.None);

    public static ValueTask<StopAdvice> AdviseStopAsync(this IStoreService store) =>
        store.ExecuteAsync(new StopAdviceRequest(), InternalPrincipal.Context, CancellationToken.None);

    public static ValueTask<StoreVersion> GetVersionAsync(this IStoreService store) =>
        store.ExecuteAsync(new VersionRequest(), InternalPrincipal.Context, CancellationToken.None);

    public static ValueTask<StoreVersion> FinalizeUpgradeAsync(this IStoreService store, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new FinalizeUpgradeRequest(), InternalPrincipal.Context, cancellationToken);

    public static ValueTask<TopologyStatus> GetTopologyAsync(this IStoreService store) =>
        store.ExecuteAsync(new TopologyRequest(), InternalPrincipal.Context, CancellationToken.None);

    public static ValueTask<TopologyStatus> ChangeDatacenterAsync(this IStoreService store, DatacenterChange change, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new ChangeDatacenterRequest(change), InternalPrincipal.Context, cancellationToken);

    public static ValueTask<ImmutableArray<KeyspaceStatus>> ListKeyspacesAsync(this IStoreService store, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new ListKeyspacesRequest(), InternalPrincipal.Context, cancellationToken);

    public static ValueTask<KeyspaceUsage> GetUsageAsync(this IStoreService store, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new KeyspaceUsageRequest(), InternalPrincipal.Context, cancellationToken);

    public static ValueTask<KeyspaceStatus> PutKeyspaceAsync(this IStoreService store, KeyspaceWish wish, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new PutKeyspaceRequest(wish), InternalPrincipal.Context, cancellationToken);

    public static async ValueTask DeleteKeyspaceAsync(this IStoreService store, string name, CancellationToken cancellationToken) =>
        await store.ExecuteAsync(new DeleteKeyspaceRequest(name, abandons: false), InternalPrincipal.Context, cancellationToken);

    public static async ValueTask AbandonKeyspaceAsync(this IStoreService store, string name, CancellationToken cancellationToken) =>
        await store.ExecuteAsync(new DeleteKeyspaceRequest(name, abandons: true), InternalPrincipal.Context, cancellationToken);

    public static ValueTask<StoreEndpoints> GetEndpointsAsync(this IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new EndpointsRequest(), context, cancellationToken);

    public static ValueTask<ImmutableArray<TimeSpan?>> KeepLeasesAsync(
        this IStoreService store, ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new KeepLeasesRequest(leases), context, cancellationToken);

    public static ValueTask<(Revision Lowest, int? Next)> AdvanceRevisionsAsync(
        this IStoreService store, int firstBucket, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new AdvanceRevisionsRequest(firstBucket), context, cancellationToken);

    public static IAsyncEnumerable<WatchEvent> WatchAsync(
        this IStoreService store, WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken) =>
        store.WatchAsync(request, new RequestContext(Timeout.InfiniteTimeSpan, principal), cancellationToken);
}
