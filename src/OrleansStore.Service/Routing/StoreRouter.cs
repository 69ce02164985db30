using System.Runtime.CompilerServices;
using System.Security.Claims;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Scans;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Service.Routing;

/// <summary>
/// The store service of one datacenter. It routes each request to a replica that can serve it, in any datacenter, and reports the exact outcome.
/// </summary>
/// <remarks>
/// <para>The router keeps no data, only leader hints and its sessions. infra/docs/design/routing.md describes its retry rules, and why a reported failure is
/// definite.</para>
/// <para>It does no IO of its own and starts no threads; it runs in the continuations of its ports. Safe for concurrent use.</para>
/// </remarks>
public sealed partial class StoreRouter : IStoreService, ITopologyObserver, IDisposable
{
    // The metrics status of a request that ended without a result.
    private const string GaveUp = "CallerGaveUp";

    // Callers' clocks may be a little ahead.
    private static readonly TimeSpan MaxFuture = TimeSpan.FromSeconds(2);

    private readonly IBucketClient _client;
    private readonly IAuthorizer _authorizer;
    private readonly IStoreStatusSource _status;
    private readonly TimeProvider _time;
    private readonly RouterOptions _options;
    private readonly RouterMetrics _metrics;
    private readonly LeaderHints _hints;
    private readonly SessionPools _sessions;
    private readonly BucketCaller _caller;
    private readonly LockedRandom _random;
    private readonly InFlightLimit _inFlight;
    private readonly InFlightLimit _scans;
    private readonly IDisposable? _subscription;
    private readonly Lock _mapLock = new();

    // Invariant: its epoch only rises.
    private volatile PlacementMap _map;

    /// <summary>Creates the router of a datacenter. The caller disposes it; requests that are under way then end as they would have.</summary>
    /// <param name="client">Reaches the replicas.</param>
    /// <param name="topology">Says which datacenters there are; the local one is among them.</param>
    /// <param name="authorizer">Authorizes requests.</param>
    /// <param name="status">The engine's status of this datacenter.</param>
    /// <param name="time">For pauses and deadlines; it runs like the client's clock.</param>
    /// <param name="random">
    /// The source for retry jitter and session ids, which must not be used elsewhere. In production, its sequence must differ from one start to the next.
    /// </param>
    /// <param name="options">Its options.</param>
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
        var mistakes = options.Validate();
        if (mistakes.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', mistakes), nameof(options));
        }

        _client = client;
        _whole = this;
        _authorizer = authorizer;
        _status = status;
        _time = time;
        _options = options;
        _map = PlacementMap.Create(topology.Current);
        var count = _map.BucketCount.Value;
        Datacenter = _map.Topology.Find(client.Local)?.Name
            ?? throw new ArgumentException($"The topology names no datacenter {client.Local}, the local one.", nameof(topology));
        _inFlight = new InFlightLimit(options.MaxInFlight);
        _scans = new InFlightLimit(options.MaxScans);
        _metrics = new RouterMetrics(Datacenter, () => _inFlight.Count, () => _status.Readiness);
        var shared = _random = new LockedRandom(random);
        _hints = new LeaderHints(count);
        _sessions = new SessionPools(count, options, shared, _metrics);
        _caller = new BucketCaller(client, time, shared, options, _metrics);
        _subscription = topology.Subscribe(this);
        client.UseCarrier(this);

        FollowKeyspaces();

        // The subscription reports only later changes, and the topology may have changed since it was read above.
        OnTopologyChanged(topology.Current);
    }

    /// <inheritdoc/>
    public string Datacenter { get; }

    /// <inheritdoc/>
    public string? NotReadyReason => _status.NotReadyReason;

    /// <inheritdoc/>
    public Readiness Readiness => _status.Readiness;

    /// <inheritdoc/>
    public string? Shortage => _status.Shortage;

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply<ReadResult>> ReadAsync(
        StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("A read needs a key.", nameof(key));
        }

        if (!Enum.IsDefined(consistency))
        {
            throw new ArgumentOutOfRangeException(nameof(consistency), consistency, "Unknown consistency.");
        }

        CheckTimeout(context);
        Demand(context.Principal, new AccessRequest(StoreAction.Read, key.Namespace, key.Bytes));
        var map = _map;
        var bucket = map.BucketOf(key.Namespace, key.Bytes.Span);
        if (!TryAdmit(key.Namespace, consistency == ReadConsistency.Linearizable) || !_inFlight.TryEnter())
        {
            return new(bucket, RequestId.None, ThrottledRead());
        }

        var started = _client.Now;
        var status = GaveUp;
        try
        {
            using var clock = StartClock(started, context, cancellationToken);
            var result = await ReadAsync(map, bucket, key, consistency, context, clock);
            if (result.Status == ReadStatus.Found && key.Namespace == NamespaceId.System && LeaseId.IsState(key, out var lease))
            {
                result = await DescribeLeaseAsync(lease, result, context, clock);
            }

            status = result.Status.ToString();
            return new(bucket, RequestId.None, result);
        }
        finally
        {
            _inFlight.Exit();
            _metrics.CountRequest("read", status, _client.Now - started);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        CheckTimeout(context);
        Demand(context.Principal, new AccessRequest(StoreAction.Scan, request.Namespace, request.Prefix));
        CheckMoment(request);
        if (!TryAdmit(request.Namespace, request.Consistency == ReadConsistency.Linearizable) || !_scans.TryEnter())
        {
            _metrics.CountRequest("scan", nameof(ReadStatus.Throttled), TimeSpan.Zero);
            return new ScanReply(ReadStatus.Throttled, [], null) { RetryAfter = _options.ThrottleDelay };
        }

        var started = _client.Now;
        var status = GaveUp;
        try
        {
            using var clock = StartClock(started, context, cancellationToken);
            var map = _map;
            var parallelism = Math.Max(_options.SharedScanParallelism, _options.ScanParallelism / _scans.Count);
            var run = new ScanRun(
                map,
                request,
                parallelism,
                clock,
                bucket => !IsAnyReachable(map.DatacentersOf(bucket)) && !IsAnyReachable(map.LearnersOf(bucket)),
                (bucket, page) => ReadPageAsync(map, bucket, page, context, clock));
            var reply = await run.RunAsync();
            status = reply.Status.ToString();
            return reply;
        }
        finally
        {
            _scans.Exit();
            _metrics.CountRequest("scan", status, _client.Now - started);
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
        new(map, bucket, anyReplica: consistency != ReadConsistency.Linearizable, _hints, _client, _options) { IsOverQuota = IsOverQuota };

    private RequestClock StartClock(MonotonicTime now, RequestContext context, CancellationToken cancellationToken) =>
        new(now, context.Timeout, _options.AnswerMargin, _time, cancellationToken);

    private void CheckTimeout(RequestContext context)
    {
        if (context.Timeout <= TimeSpan.Zero || context.Timeout > _options.MaxTimeout)
        {
            throw new ArgumentOutOfRangeException(nameof(context), context.Timeout, $"A timeout is above 0 and at most {_options.MaxTimeout}.");
        }

        if (context.MaxStaleness < TimeSpan.Zero || context.MaxStaleness > StoreLimits.MaxStaleness)
        {
            throw new ArgumentOutOfRangeException(nameof(context), context.MaxStaleness, $"A read may be at most {StoreLimits.MaxStaleness} old.");
        }

        RequireMember();
        context.Seen?.Bind(_status.StoreId);
    }

    /// <exception cref="StoreException">The scan cannot be served at the requested moment.</exception>
    private void CheckMoment(ScanRequest request)
    {
        if (request.Moment.IsNow)
        {
            return;
        }

        if (request.Consistency != ReadConsistency.Linearizable)
        {
            throw new StoreException(ErrorCode.BadRequest, "An earlier moment is shown by the leaders: it goes with linearizable reads only.");
        }

        if (request.Moment.Time - _client.Wall > MaxFuture)
        {
            throw new StoreException(ErrorCode.BadRequest, "The time that is asked for is still to come.");
        }

        if (request.Moment.Revision != Revision.None && ScanRun.BucketsOf(_map, request).Length > 1)
        {
            throw new StoreException(
                ErrorCode.CrossBucket,
                "A revision counts the changes of one bucket, and these keys are spread over all. Ask for a time, or name a partition key in braces, as {cart-7}/ does.");
        }
    }

    /// <exception cref="StoreException">The principal may not do it.</exception>
    private void Demand(ClaimsPrincipal principal, in AccessRequest access)
    {
        if (!_authorizer.IsAllowed(principal, access with { Keyspace = _map.Keyspace }))
        {
            throw new StoreException(ErrorCode.Forbidden, $"The principal may not {access.Action} in namespace {access.Namespace}.");
        }
    }

    private ReadResult ThrottledRead()
    {
        _metrics.CountRequest("read", nameof(ReadStatus.Throttled), TimeSpan.Zero);
        return new ReadResult(ReadStatus.Throttled, null, Revision.None, LogIndex.None) { RetryAfter = _options.ThrottleDelay };
    }
}
