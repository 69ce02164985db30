using OrleansStore.Buckets.Parts;
using OrleansStore.Placement;
using OrleansStore.Service.Access;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing;

/// <summary>The store service of one datacenter. Requests of callers pass the pipeline, which routes them to a replica in any datacenter.</summary>
/// <remarks>
/// Opening a keyspace, announcing the address, preparing to stop, and the calls between buckets go straight to the router. It does no IO of its own and starts
/// no threads; it runs in the continuations of its ports. Safe for concurrent use.
/// </remarks>
internal sealed class StoreRouter : IStoreService, IErrandCarrier, ITopologyObserver, IDisposable
{
    private readonly KeyspaceRouter _router;
    private readonly RequestPipeline _pipeline;

    // Null in the entrances of named keyspaces, whose resources belong to that of the default keyspace.
    private readonly IDisposable? _subscription;

    /// <summary>Creates the router of a datacenter. The caller disposes it; requests that are in progress then still finish.</summary>
    /// <param name="client">Reaches the replicas.</param>
    /// <param name="topology">The datacenters of the store, which include the local one.</param>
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
        IBucketClient client, ITopologySource topology, IStoreStatusSource status, TimeProvider time, IRandomSource random, RouterOptions options)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(topology);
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
        var environment = new RouterEnvironment(datacenter, client, status, time, random, options);
        var directory = new KeyspaceDirectory(environment, first, router => router.IsDefault ? this : new StoreRouter(router));
        (_router, _pipeline) = (directory.Default, new RequestPipeline(directory.Default));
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

    private StoreRouter(KeyspaceRouter router) => (_router, _pipeline) = (router, new RequestPipeline(router));

    /// <inheritdoc/>
    public string Datacenter => _router.Datacenter;

    /// <inheritdoc/>
    public string? NotReadyReason => _router.Status.NotReadyReason;

    /// <inheritdoc/>
    public Readiness Readiness => _router.Status.Readiness;

    /// <inheritdoc/>
    public string? Shortage => _router.Status.Shortage;

    /// <inheritdoc/>
    public bool IsMemoryScarce => _router.Status.IsMemoryShort;

    /// <inheritdoc/>
    public AccessControl Access => _router.Access;

    /// <inheritdoc/>
    public AccessGate Gate => _pipeline.Gate;

    /// <inheritdoc/>
    public FairGate Admission => _router.Environment.Admission;

    /// <inheritdoc/>
    public FanOut FanOut => _router.Environment.FanOut;

    /// <inheritdoc/>
    public RouteHint? FindRoute(BucketId bucket)
    {
        var (map, environment) = (_router.Map, _router.Environment);
        return new(map.BucketCount.Value, environment.Local, _router.Routes.FindLeader(bucket)) { Map = map, Near = environment.Client.NearSilos };
    }

    /// <inheritdoc/>
    public ValueTask RefreshRoutesAsync(CancellationToken cancellationToken) => _router.Directory.CatchUpWithTopologyAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.ExecuteAsync(request, context, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken) =>
        _pipeline.WatchAsync(request, context, cancellationToken);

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

    /// <inheritdoc cref="Calls.BucketCaller.AbandonWaitingRequests"/>
    internal void AbandonWaitingRequests() => _router.Environment.Caller.AbandonWaitingRequests();

    /// <inheritdoc cref="KeyspaceDetacher.TryDetachAsync(CancellationToken)"/>
    internal Task<bool> TryDetachAsync(CancellationToken cancellationToken) => _router.Detacher.TryDetachAsync(cancellationToken);
}
