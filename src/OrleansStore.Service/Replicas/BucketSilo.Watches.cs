using System.Collections.Concurrent;
using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Replicas;

/// <content>Gives watches the history of the local replicas, or of a remote replica if this datacenter has none.</content>
public sealed partial class BucketSilo : IWatchedBuckets
{
    private static readonly TimeSpan FollowerCheckInterval = TimeSpan.FromSeconds(1);
    private static readonly ClaimsPrincipal Nobody = new();

    // Buckets with history requests that wait for changes.
    private readonly ConcurrentDictionary<BucketId, BucketHost> _followed = new();
    private readonly WatchHub _watches;
    private MonotonicTime _nextFollowerCheck;

    /// <inheritdoc/>
    IChangeSource IBucketClient.Changes => _watches;

    TimeProvider IWatchedBuckets.Time => _environment.Time;

    int IWatchedBuckets.MaxWatches => Options.MaxWatches;

    bool IWatchedBuckets.UsesTimedTokens => Members.FeatureFloor > FeatureLevels.Coordination;

    bool IWatchedBuckets.IsDeleted(BucketId bucket) => IsGone(bucket);

    bool IWatchedBuckets.IsNear(BucketId bucket) => SourceOf(bucket) == Local && Gate.IsHere(bucket);

    void IWatchedBuckets.Run(Func<Task> work) => RunInTurns(work);

    void IWatchedBuckets.Wake(BucketId bucket) => WakeInTurn(bucket);

    async ValueTask<HistoryAnswer> IWatchedBuckets.ReadAsync(BucketId bucket, HistoryRequest request, CancellationToken cancellationToken)
    {
        var call = SourceOf(bucket) is { } source
            ? await CallAsync(source, bucket, request, new RequestContext(request.Deadline - Now, Nobody), cancellationToken)
            : new CallResult(CallStatus.NotSent);
        return call.Reply.History ?? HistoryAnswer.Unavailable;
    }

    async ValueTask<ScanPage?> IWatchedBuckets.ReadPageAsync(BucketId bucket, PageRequest request, CancellationToken cancellationToken)
    {
        var call = SourceOf(bucket) is { } source
            ? await CallAsync(source, bucket, request, new RequestContext(request.Deadline - Now, Nobody), cancellationToken)
            : new CallResult(CallStatus.NotSent);
        return call.Reply.Page is { Status: ReadStatus.Found } page ? page : null;
    }

    async ValueTask<LogEnds> IWatchedBuckets.FindEndsAsync()
    {
        if (_storage is null)
        {
            throw new StoreException(ErrorCode.Unavailable, "The storage of this datacenter is not open yet.", isTransient: true);
        }

        // A datacenter may respond with slightly older, cached positions.
        var asked = new MonotonicTime(Now.Ticks - OwnPositionsAge.Ticks);
        var others = await QueryPositionsAsync(Now);
        return new LogEnds(asked, Placement, Local, await ListPositionsAsync(), others);
    }

    internal void OnFollowed(BucketHost host) => _followed[host.Bucket] = host;

    /// <summary>Called with each tick.</summary>
    private void ExpireFollowers()
    {
        if (Now < _nextFollowerCheck)
        {
            return;
        }

        _nextFollowerCheck = Now + FollowerCheckInterval;
        foreach (var (_, host) in _followed)
        {
            if (host.FollowersDueAt <= Now)
            {
                host.Post(new HostInput.FollowersDue());
            }
        }
    }

    /// <summary>The datacenter whose replica is read; null if none is available.</summary>
    private DatacenterId? SourceOf(BucketId bucket)
    {
        var holders = _voters.TryGetValue(bucket, out var voters) ? voters : Placement.DatacentersOf(bucket);
        var witness = holders.Length > 1 ? Placement.LayoutOf(bucket).Witness : DatacenterId.None;
        if (Local != witness && (holders.Contains(Local) || (voters is null && Placement.LearnersOf(bucket).Contains(Local))))
        {
            return Local;
        }

        foreach (var holder in holders)
        {
            if (holder != witness && IsReachable(holder) && _environment.Links.FeatureLevelOf(holder) >= HistoryLevel)
            {
                return holder;
            }
        }

        return null;
    }
}
