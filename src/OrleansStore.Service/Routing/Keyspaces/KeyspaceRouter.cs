using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Service.Access;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Scans;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>
/// The last stage of the request pipeline for one keyspace. It routes a request to a replica that can serve it, in any datacenter, and reports the exact
/// outcome. Its callers have already validated, authorized and admitted the request.
/// </summary>
/// <remarks>
/// <para>The router keeps no data, only leader hints and its sessions. infra/docs/design/routing.md describes its retry rules, and why a reported failure is
/// definite.</para>
/// <para>It does no IO of its own and starts no threads; it runs in the continuations of its ports. Safe for concurrent use.</para>
/// </remarks>
internal sealed partial class KeyspaceRouter : ITopologyObserver, IDisposable
{
    // Callers' clocks may be a little ahead.
    private static readonly TimeSpan MaxFuture = TimeSpan.FromSeconds(2);

    private readonly IBucketClient _client;
    private readonly Func<KeyspaceRouter, IStoreService> _createService;
    private readonly IStoreStatusSource _status;
    private readonly TimeProvider _time;
    private readonly RouterOptions _options;
    private readonly RouterMetrics _metrics;
    private readonly LeaderHints _hints;
    private readonly SessionPools _sessions;
    private readonly BucketCaller _caller;
    private readonly LockedRandom _random;
    private readonly IDisposable? _subscription;
    private readonly Lock _mapLock = new();

    // Invariant: its epoch only rises.
    private volatile PlacementMap _map;

    /// <summary>Creates the router of the default keyspace, which creates those of the other keyspaces.</summary>
    /// <param name="client">Reaches the replicas.</param>
    /// <param name="topology">The datacenters and keyspaces of the store.</param>
    /// <param name="status">The engine's status of this datacenter.</param>
    /// <param name="time">The clock for pauses and deadlines.</param>
    /// <param name="random">The source for retry jitter and session ids.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="createService">Creates the <see cref="Service"/> of a keyspace.</param>
    public KeyspaceRouter(
        IBucketClient client,
        ITopologySource topology,
        IStoreStatusSource status,
        TimeProvider time,
        IRandomSource random,
        RouterOptions options,
        Func<KeyspaceRouter, IStoreService> createService)
    {
        _client = client;
        _default = this;
        _createService = createService;
        Service = createService(this);
        _status = status;
        _time = time;
        _options = options;
        _map = PlacementMap.Create(topology.Current);
        var count = _map.BucketCount.Value;
        Datacenter = _map.Topology.Find(client.Local)?.Name
            ?? throw new ArgumentException($"The topology does not contain the local datacenter {client.Local}.", nameof(topology));
        RequestSlots = new InFlightLimit(options.MaxInFlight);
        ScanSlots = new InFlightLimit(options.MaxScans);
        _metrics = new RouterMetrics(Datacenter, () => RequestSlots.Count, () => _status.Readiness);
        var shared = _random = new LockedRandom(random);
        _hints = new LeaderHints(count);
        _sessions = new SessionPools(count, options, shared, _metrics);
        _caller = new BucketCaller(client, time, shared, options, _metrics);
        Access = new AccessControl(options.Access, new RoutedAccessRecords(this), time, () => client.Now, () => client.Wall);
        _subscription = topology.Subscribe(this);
        client.UseCarrier(this);

        FollowKeyspaces();

        // The subscription reports only later changes, and the topology may have changed since it was read above.
        OnTopologyChanged(topology.Current);
        Access.SetStoredMode(topology.Current.AccessMode);
    }

    public string Datacenter { get; }

    public DatacenterId Local => _client.Local;

    /// <summary>Whether this is the router of the default keyspace.</summary>
    public bool IsDefault => _default == this;

    /// <summary>The entrance of this keyspace. Requests to it pass the whole pipeline.</summary>
    public IStoreService Service { get; }

    /// <summary>The current placement of this keyspace's buckets.</summary>
    public PlacementMap Map => _map;

    /// <summary>The status and administration of this datacenter, which the engine provides.</summary>
    public IStoreStatusSource Status => _status;

    /// <summary>The access control of this process, which all keyspaces share.</summary>
    public AccessControl Access { get; }

    /// <summary>The file system of this process, which all keyspaces share; null until the engine has attached one.</summary>
    public IFileLayer? Files
    {
        get => IsDefault ? field : _default.Files;
        set;
    }

    /// <summary>The backups of this process, which all keyspaces share; null until the engine has attached them.</summary>
    public IBackupLayer? Backups
    {
        get => IsDefault ? field : _default.Backups;
        set;
    }

    public RouterOptions Options => _options;

    public RouterMetrics Metrics => _metrics;

    public MonotonicTime Now => _client.Now;

    public WallTime Wall => _client.Wall;

    public TimeProvider Time => _time;

    /// <summary>Limits the concurrent requests of the datacenter for single keys and transactions.</summary>
    public InFlightLimit RequestSlots { get; }

    /// <summary>Limits the concurrent requests of the datacenter that visit all buckets.</summary>
    public InFlightLimit ScanSlots { get; }

    private int ScanParallelism => Math.Max(_options.SharedScanParallelism, _options.ScanParallelism / Math.Max(1, ScanSlots.Count));

    /// <summary>Returns the administration operations for the local replica of a bucket of this keyspace.</summary>
    public IBucketAdministration AdministrationOf(uint number) => _client.AdministrationOf(new BucketId(number) { Keyspace = _map.Keyspace });

    /// <inheritdoc cref="BucketCaller.AbandonWaitingRequests"/>
    public void AbandonWaitingRequests() => _caller.AbandonWaitingRequests();

    /// <summary>Returns the last known leader of a bucket; <see cref="DatacenterId.None"/> if there is none, or the bucket is of another keyspace.</summary>
    public DatacenterId FindLeader(BucketId bucket) => bucket.Keyspace == _map.Keyspace ? _hints.Find(bucket) : DatacenterId.None;

    public BucketId BucketOf(StoreKey key) => _map.BucketOf(key.Namespace, key.Bytes.Span);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply<ReadResult>> ReadAsync(
        StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        var map = _map;
        var bucket = map.BucketOf(key.Namespace, key.Bytes.Span);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var result = await ReadAsync(map, bucket, key, consistency, context, clock);
        if (result.Status == ReadStatus.Found && key.Namespace == NamespaceId.System && LeaseId.IsState(key, out var lease))
        {
            result = await DescribeLeaseAsync(lease, result, context, clock);
        }

        return new(bucket, RequestId.None, result);
    }

    public async ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var map = _map;
        var run = new ScanRun(
            map,
            request,
            ScanParallelism,
            clock,
            bucket => !IsAnyReachable(map.DatacentersOf(bucket)) && !IsAnyReachable(map.LearnersOf(bucket)),
            (bucket, page) => ReadPageAsync(map, bucket, page, context, clock));
        return await run.RunAsync();
    }

    /// <summary>Checks that a scan can be served at the moment that it names.</summary>
    /// <exception cref="StoreException">It cannot.</exception>
    public void CheckMoment(ScanRequest request)
    {
        if (request.Moment.IsNow)
        {
            return;
        }

        if (request.Consistency != ReadConsistency.Linearizable)
        {
            throw new StoreException(ErrorCode.BadRequest, "A read of the past must be linearizable, because only the leaders serve it.");
        }

        if (request.Moment.Time - _client.Wall > MaxFuture)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The requested time {request.Moment.Time} is in the future.");
        }

        if (request.Moment.Revision != Revision.None && ScanRun.BucketsOf(_map, request).Length > 1)
        {
            throw new StoreException(
                ErrorCode.CrossBucket,
                "A revision belongs to one bucket, but these keys are spread over all buckets. " +
                "Read at a time instead, or name a partition key in braces, such as {cart-7}/.");
        }
    }

    /// <inheritdoc/>
    public void OnTopologyChanged(Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        lock (_mapLock)
        {
            if (topology.Epoch > _map.Topology.Epoch)
            {
                _map = PlacementMap.Create(topology);
                FollowKeyspaces();
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_subscription is null)
        {
            // This is a keyspace router, whose resources belong to the default router.
            return;
        }

        _subscription.Dispose();
        _metrics.Dispose();
        Access.Dispose();
    }

    private bool IsAnyReachable(ReadOnlySpan<DatacenterId> datacenters)
    {
        foreach (var datacenter in datacenters)
        {
            if (_client.IsReachable(datacenter))
            {
                return true;
            }
        }

        return false;
    }

    private RoutePlan PlanFor(PlacementMap map, BucketId bucket, ReadConsistency consistency) =>
        new(map, bucket, anyReplica: consistency != ReadConsistency.Linearizable, _hints, _client, _options)
        {
            IsOverQuota = IsOverQuota,
            IsOverFileQuota = IsOverFileQuota,
        };

    private RequestClock StartClock(MonotonicTime now, RequestContext context, CancellationToken cancellationToken) =>
        new(now, context.Timeout, _options.AnswerMargin, _time, cancellationToken);
}
