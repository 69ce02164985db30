using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Upkeep;
using OrleansStore.Service.Watches;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas;

/// <summary>Gives watches the history of the local replicas, or of a remote replica if this datacenter has none. Safe for concurrent use.</summary>
internal sealed class WatchedBuckets(
    ReplicaCaller caller, PeerPositions peerPositions, LocalPositions localPositions, BucketWaker waker, SiloTopology topology, ClusterMonitor cluster,
    PeerReachability peers, SiloStorage storage, IActivationGate gate, WorkGroup work, SiloClock clock, TableBudget budget, int maxWatches) : IWatchedBuckets
{
    private static readonly ClaimsPrincipal Anonymous = new();

    public StoreId StoreId => storage.StoreId;

    public MonotonicTime Now => clock.Now;

    public WallTime Wall => clock.Wall;

    public TimeProvider Time => clock.Time;

    public int MaxWatches => (int)Math.Min(maxWatches, budget.Plan.Watches);

    public long MaxEventBytes => budget.MaxRevisionBytes;

    private LargeRevisions Large => field ??= new(this, () => MaxEventBytes);

    public bool IsDeleted(BucketId bucket) => topology.IsDeleted(bucket);

    public bool IsNear(BucketId bucket) => SourceOf(bucket) == topology.Local && gate.IsHere(bucket);

    public void Run(Func<Task> task) => work.Run("watch-feed", task);

    public void Wake(BucketId bucket) => waker.Wake(bucket);

    public async ValueTask<HistoryAnswer> ReadAsync(BucketId bucket, HistoryRequest request, CancellationToken cancellationToken)
    {
        var result = await CallSourceAsync(bucket, request.Offset is null ? request with { Offset = 0 } : request, cancellationToken);
        var answer = result.Reply.History ?? HistoryAnswer.Unavailable;
        if (answer.Through == Revision.None && topology.Placement.IsChild(bucket))
        {
            // The replica of a child is empty until it has its first snapshot.
            return HistoryAnswer.Unavailable;
        }

        return request.Offset is null ? await Large.CompleteAsync(bucket, request, answer, cancellationToken) : answer;
    }

    public async ValueTask<ScanPage?> ReadPageAsync(BucketId bucket, PageRequest request, CancellationToken cancellationToken) =>
        (await CallSourceAsync(bucket, request, cancellationToken)).Reply.Page is { Status: ReadStatus.Found } page ? page : null;

    public async ValueTask<LogEnds> FindEndsAsync()
    {
        if (!storage.IsOpen)
        {
            throw new StoreException(ErrorCode.Unavailable, "The storage of this datacenter is not open yet.", isTransient: true);
        }

        // A datacenter may respond with slightly older, cached positions.
        var queriedAt = new MonotonicTime(Now.Ticks - LocalPositions.MaxAge.Ticks);
        var others = await peerPositions.QueryAsync();
        return new LogEnds(queriedAt, topology.Placement, topology.Local, await localPositions.GetRecentAsync(), others);
    }

    private ValueTask<CallResult> CallSourceAsync(BucketId bucket, BucketRequest request, CancellationToken cancellationToken) => SourceOf(bucket) is { } source
        ? caller.CallAsync(source, bucket, request, new RequestContext(request.Deadline - Now, Anonymous), cancellationToken)
        : new(new CallResult(CallStatus.NotSent));

    /// <summary>The datacenter whose replica is read; null if none is available.</summary>
    private DatacenterId? SourceOf(BucketId bucket) => SourceOf(bucket, acceptsLag: false) ?? SourceOf(bucket, acceptsLag: true);

    private DatacenterId? SourceOf(BucketId bucket, bool acceptsLag)
    {
        var (placement, local, voters) = (topology.Placement, topology.Local, topology.VotersWhileMoving(bucket));
        if (!placement.Contains(bucket))
        {
            // A bucket can split before this silo has the epoch that allows it.
            return null;
        }

        var holders = voters is not null ? voters : placement.SilosOf(bucket);
        var witness = holders.Length > 1 ? placement.WitnessOf(bucket) : DatacenterId.None;
        if (Suits(local) && (holders.Contains(local) || (voters is null && placement.LearnersOf(bucket).Contains(local))))
        {
            return local;
        }

        var sibling = placement.SiloOf(bucket, topology.Home);
        foreach (var holder in holders.Contains(sibling) ? [sibling, .. holders] : holders)
        {
            if (Suits(holder) && peers.IsReachable(holder))
            {
                return holder;
            }
        }

        return null;

        bool Suits(SiloId silo) => silo != witness && (acceptsLag || !cluster.View.ConditionOf(silo).Lags());
    }
}
