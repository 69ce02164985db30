using OrleansStore.Buckets.Replicas;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>A second router in dc1, which hears of the next topology only when a bucket is ahead of it. Its calls can be lost or delayed.</summary>
internal sealed class StaleRouter : IBucketClient, ITopologySource, IDisposable
{
    private readonly IBucketClient _silo;
    private readonly StoreRouter _router;
    private readonly List<Topology> _topologies;

    public StaleRouter(int datacenters = 1)
    {
        Cluster = new VirtualCluster(new() { Datacenters = datacenters, BucketCount = 2 });
        var real = ((StoreRouter)Cluster[1].Store).DefaultKeyspace;
        (_silo, _topologies) = (real.Environment.Client, [real.Map.Topology]);
        _router = new StoreRouter(this, this, real.Status, real.Time, new SplitMix64(7), new RouterOptions());
    }

    public VirtualCluster Cluster { get; }

    /// <summary>Replaces each call. The function that it gets performs the call.</summary>
    public Func<BucketId, BucketRequest, Func<Task<CallResult>>, Task<CallResult>> Intercept { get; set; } = static (_, _, send) => send();

    /// <summary>Whether the next topology arrives only with <see cref="Hear"/>.</summary>
    public bool IsDeaf { get; init; }

    public Topology Current => _topologies[0];

    public DatacenterId Local => _silo.Local;

    public MonotonicTime Now => _silo.Now;

    public WallTime Wall => _silo.Wall;

    /// <summary>Returns a key that is at a position among four buckets. Positions 0 and 1 are the halves of bucket 0.</summary>
    public static string KeyAt(int position) =>
        Enumerable.Range(0, 100).Select(static i => $"k{i}").First(key => KeyPlacement.BucketOf(StoreKey.FromText(key).Bytes.Span, 4) == position);

    public void Split(int buckets = 4)
    {
        var order = Cluster.Begin(1, () => Cluster[1].Splits.SplitAsync(Keyspace.DefaultName, buckets, false, default));
        Cluster.RunUntil(() =>
        {
            var map = Cluster[1].Buckets.Placement;
            if (map.Topology.Epoch > _topologies[^1].Epoch)
            {
                _topologies.Add(map.Topology);
            }

            return map.BucketCount.Value == buckets || order.IsFaulted;
        });
        Cluster.Finish(order);
    }

    public Task<T> Begin<T>(StoreRequest<T> request, StorePosition? seen = null) =>
        Cluster.Begin(1, async () => await _router.ExecuteAsync(request, VirtualCluster.Context(TimeSpan.FromSeconds(50)) with { Seen = seen }, default));

    public T Execute<T>(StoreRequest<T> request) => Cluster.Finish(Begin(request));

    /// <summary>Executes a request, and splits the keyspace while the first matching call is under way. Its answer is lost.</summary>
    /// <param name="request">The request.</param>
    /// <param name="arrivesFirst">Whether the call reaches its bucket before the split, or after it.</param>
    /// <param name="matches">Selects the call.</param>
    public T ExecuteAcrossSplit<T>(StoreRequest<T> request, bool arrivesFirst, Func<BucketRequest, bool> matches)
    {
        var (isTaken, isWaiting, split) = (false, false, new TaskCompletionSource());
        Intercept = async (_, call, send) =>
        {
            if (isTaken || !matches(call))
            {
                return await send();
            }

            isTaken = true;
            await (arrivesFirst ? send() : Task.CompletedTask);
            isWaiting = true;
            await split.Task;
            await (arrivesFirst ? Task.CompletedTask : send());
            return new CallResult(CallStatus.Lost);
        };
        var running = Begin(request);
        Cluster.RunUntil(() => isWaiting);
        Split();
        split.SetResult();
        return Cluster.Finish(running);
    }

    public bool IsReachable(DatacenterId datacenter) => _silo.IsReachable(datacenter);

    public async ValueTask<CallResult> CallAsync(
        DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        var call = await Intercept(bucket, request, async () =>
            await _silo.CallAsync(datacenter, bucket, request with { Deadline = Now + TimeSpan.FromSeconds(5) }, context, cancellationToken));
        var plan = Current.SplitPlanOf(bucket.Keyspace);
        if (!IsDeaf && call.Reply.LaterSplits > 0 && _topologies.Count > 1 && plan.Done + (plan.IsOpen ? 1 : 0) == request.Splits)
        {
            Hear();
        }

        return call;
    }

    public void Hear()
    {
        _topologies.RemoveAt(0);
        _router.OnTopologyChanged(Current);
    }

    public ValueTask<CallResult> RelayAsync(
        DatacenterId relay, DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken) =>
        _silo.RelayAsync(relay, datacenter, bucket, request, context, cancellationToken);

    public IDisposable Subscribe(ITopologyObserver observer) => default(CancellationTokenRegistration);

    public void Dispose()
    {
        _router.Dispose();
        Cluster.Dispose();
    }
}
