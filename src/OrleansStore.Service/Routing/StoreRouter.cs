using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Buckets.Parts;
using OrleansStore.Placement;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing;

/// <summary>The store service of one datacenter. Requests of callers pass the pipeline, which routes them to a replica in any datacenter.</summary>
/// <remarks>
/// Opening a keyspace, announcing the address, preparing to stop, and the calls between buckets go straight to the router. It does no IO of its own and starts
/// no threads; it runs in the continuations of its ports. Safe for concurrent use.
/// <para>An <c>IAuthorizer</c> is consulted in every access mode. If an application passes its own <c>IStoreService</c> to the REST front instead, the steps of
/// locks and leases run as the caller, which mode <c>on</c> refuses.</para>
/// </remarks>
public sealed class StoreRouter : IStoreService, IRequestExecutor, IErrandCarrier, ITopologyObserver, IDisposable
{
    // The context of the methods without a principal, which only the host process can call. Their requests have no deadline.
    private static readonly RequestContext Host = new(Timeout.InfiniteTimeSpan, InternalPrincipal.Store);

    private readonly KeyspaceRouter _router;
    private readonly RequestPipeline _pipeline;

    // Null in the entrances of named keyspaces, whose resources belong to that of the default keyspace.
    private readonly IDisposable? _subscription;

    /// <summary>Creates the router of a datacenter. The caller disposes it; requests that are in progress then still finish.</summary>
    /// <param name="client">Reaches the replicas.</param>
    /// <param name="topology">The datacenters of the store, which include the local one.</param>
    /// <param name="authorizer">Authorizes requests.</param>
    /// <param name="status">The engine's status of this datacenter.</param>
    /// <param name="time">For pauses and deadlines; it runs like the client's clock.</param>
    /// <param name="random">
    /// The source for retry jitter and session ids, which must not be used elsewhere. In production, its sequence must differ from one start to the next.
    /// </param>
    /// <param name="options">The options.</param>
    /// <exception cref="ArgumentException">
    /// The options are invalid (the message lists all errors), or the topology does not contain the local datacenter.
    /// </exception>
    public StoreRouter(
        IBucketClient client,
        ITopologySource topology,
        IAuthorizer authorizer,
        IStoreStatusSource status,
        TimeProvider time,
        IRandomSource random,
        RouterOptions options)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(authorizer);
        ArgumentNullException.ThrowIfNull(status);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(options);
        var errors = options.Validate();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        var first = topology.Current;
        var datacenter = first.Find(first.HomeOf(client.Local))?.Name
            ?? throw new ArgumentException($"The topology does not contain the local datacenter {client.Local}.", nameof(topology));
        var policy = authorizer as IAccessPolicy ?? new AuthorizerPolicy(authorizer);
        var environment = new RouterEnvironment(datacenter, client, status, time, random, options);
        var directory = new KeyspaceDirectory(environment, first, router => router.IsDefault ? this : new StoreRouter(router, policy));
        (_router, _pipeline) = (directory.Default, new RequestPipeline(directory.Default, policy));
        environment.Access = new AccessControl(options.Access, new RoutedAccessRecords(_router), time, () => client.Now, () => client.Wall)
        {
            ReadMemory = () => client.Memory,
        };
        _subscription = topology.Subscribe(directory);
        client.UseCarrier(Carrier);

        // The subscription reports only later changes, and the topology may have changed since it was read above.
        directory.OnTopologyChanged(topology.Current);
        environment.Access.SetStoredMode(topology.Current.AccessMode);
    }

    private StoreRouter(KeyspaceRouter router, IAccessPolicy policy) => (_router, _pipeline) = (router, new RequestPipeline(router, policy));

    /// <inheritdoc/>
    public string Datacenter => _router.Datacenter;

    /// <inheritdoc/>
    public string? NotReadyReason => _router.Status.NotReadyReason;

    /// <inheritdoc/>
    public Readiness Readiness => _router.Status.Readiness;

    /// <inheritdoc/>
    public string? Shortage => _router.Status.Shortage;

    bool IRequestExecutor.IsMemoryScarce => _router.Status.IsMemoryShort;

    AccessControl? IRequestExecutor.Access => _router.Access;

    AccessGate? IRequestExecutor.Gate => _pipeline.Gate;

    FairGate? IRequestExecutor.Admission => _router.Environment.Admission;

    FanOut IRequestExecutor.FanOut => _router.Environment.FanOut;

    RouteHint? IRequestExecutor.FindRoute(BucketId bucket)
    {
        var (map, environment) = (_router.Map, _router.Environment);
        return new(map.BucketCount.Value, environment.Local, _router.Routes.FindLeader(bucket)) { Map = map, Near = environment.Client.NearSilos };
    }

    ValueTask IRequestExecutor.RefreshRoutesAsync(CancellationToken cancellationToken) => _router.Directory.CatchUpWithTopologyAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreReply<ReadResult>> ReadAsync(
        StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new GetRequest(key, consistency), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreReply<WriteResult>> WriteAsync(
        Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new CommitRequest(transaction, callersId), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new ScanPageRequest(request), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion request, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new DeletePrefixRequest(request), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ImmutableArray<TimeSpan?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new KeepLeasesRequest(leases), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new GetOutcomeRequest(key, requestId, firstSent), context, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken) =>
        _pipeline.StreamAsync(request, Host with { Principal = principal }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreEndpoints> GetEndpointsAsync(RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new EndpointsRequest(), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(Revision Lowest, int? Next)> AdvanceRevisionsAsync(int firstBucket, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new AdvanceRevisionsRequest(firstBucket), context, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<StoreStatus> GetStatusAsync() => _pipeline.ExecuteAsync(new StatusRequest(), Host, CancellationToken.None);

    /// <inheritdoc/>
    public ValueTask<StopAdvice> AdviseStopAsync() => _pipeline.ExecuteAsync(new StopAdviceRequest(), Host, CancellationToken.None);

    /// <inheritdoc/>
    public ValueTask<StoreVersion> GetVersionAsync() => _pipeline.ExecuteAsync(new VersionRequest(), Host, CancellationToken.None);

    /// <inheritdoc/>
    public ValueTask<StoreVersion> FinalizeUpgradeAsync(CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new FinalizeUpgradeRequest(), Host, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<TopologyStatus> GetTopologyAsync() => _pipeline.ExecuteAsync(new TopologyRequest(), Host, CancellationToken.None);

    /// <inheritdoc/>
    public ValueTask<TopologyStatus> ChangeDatacenterAsync(DatacenterChange change, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new ChangeDatacenterRequest(change), Host, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ImmutableArray<KeyspaceStatus>> ListKeyspacesAsync(CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new ListKeyspacesRequest(), Host, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<KeyspaceUsage> GetUsageAsync(CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new KeyspaceUsageRequest(), Host, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(new PutKeyspaceRequest(wish), Host, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        await _pipeline.ExecuteAsync(new DeleteKeyspaceRequest(name, abandons: false), Host, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask AbandonKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        await _pipeline.ExecuteAsync(new DeleteKeyspaceRequest(name, abandons: true), Host, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        (await _router.Directory.OpenAsync(name ?? throw new ArgumentNullException(nameof(name)), cancellationToken)).Service;

    /// <inheritdoc/>
    public ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken) =>
        _router.Endpoints.AnnounceAsync(address ?? throw new ArgumentNullException(nameof(address)), cancellationToken);

    /// <inheritdoc/>
    public void PrepareToStop() => _router.Status.PrepareToStop();

    /// <inheritdoc/>
    public ValueTask<WriteResult> DeliverAsync(BucketId target, Transaction delivery, CancellationToken cancellationToken) =>
        Carrier.DeliverAsync(target, delivery, cancellationToken);

    /// <inheritdoc/>
    public ValueTask SettleAsync(BucketId bucket, PartSettlement settlement, CancellationToken cancellationToken) =>
        Carrier.SettleAsync(bucket, settlement, cancellationToken);

    /// <inheritdoc/>
    public void OnTopologyChanged(Topology topology) => _router.Directory.OnTopologyChanged(topology);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_subscription is not null)
        {
            _subscription.Dispose();
            _router.Environment.Dispose();
        }
    }

    /// <summary>The router of the default keyspace, for the parts of the process that are built on records.</summary>
    internal KeyspaceRouter DefaultKeyspace => _router;

    private OutboxCarrier Carrier => new(_router.Directory);

    ValueTask<TResult> IRequestExecutor.ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(request, context, cancellationToken);

    IAsyncEnumerable<WatchEvent> IRequestExecutor.StreamAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken) =>
        WatchAsync(request, principal, cancellationToken);

    IAsyncEnumerable<WatchEvent> IRequestExecutor.StreamAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.StreamAsync(request, context, cancellationToken);

    /// <inheritdoc cref="Calls.BucketCaller.AbandonWaitingRequests"/>
    internal void AbandonWaitingRequests() => _router.Environment.Caller.AbandonWaitingRequests();

    /// <inheritdoc cref="KeyspaceDetacher.TryDetachAsync(CancellationToken)"/>
    internal Task<bool> TryDetachAsync(CancellationToken cancellationToken) => _router.Detacher.TryDetachAsync(cancellationToken);
}
