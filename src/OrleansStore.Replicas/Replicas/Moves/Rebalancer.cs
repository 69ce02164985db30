using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Drives bucket moves after a topology change: it wakes idle groups, releases replicas that have moved away, and reports the progress.</summary>
/// <remarks>The leader of each group makes the membership changes itself (<see cref="MembershipDriver"/>).</remarks>
internal sealed class Rebalancer(
    WorkGroup work, PeerPositions peerPositions, LocalPositions localPositions, MoveWaker waker, HostTable hosts, LoadedHosts loaded,
    DepartedReplicas departed, SiloTopology topology, SiloClock clock)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly MoveEstimate _estimate = new();

    // The set is replaced, never modified.
    private volatile HashSet<BucketId> _stillVoting = [];
    private volatile HashSet<KeyspaceId> _moving = [];
    private volatile MoveProgress? _progress;
    private Worker? _worker;
    private MonotonicTime _checkedAt;

    /// <summary>The progress of the moves; null if the topology has never changed, or the first check of the current one has not finished.</summary>
    public MoveProgress? Progress => _progress is { } progress && progress.Epoch == topology.Placement.Topology.Epoch ? progress : null;

    /// <summary>
    /// The moving buckets whose group has, or may have, a voter in this datacenter, as of the last check. Null like <see cref="Progress"/>, because the result
    /// for an earlier topology is obsolete and its buckets may be deleted.
    /// </summary>
    public IReadOnlySet<BucketId>? StillVoting => Progress is null ? null : _stillVoting;

    private bool NeedsCheck => Progress is not { IsComplete: true } || topology.Children.IsUpdateWanted;

    /// <summary>Whether all buckets of a keyspace have arrived under its topology.</summary>
    public bool HasSettled(PlacementMap map) => Progress?.Epoch == map.Topology.Epoch && !_moving.Contains(map.Keyspace);

    public void Tick()
    {
        waker.Tick(clock.Now);
        _worker ??= work.Start("bucket-moves", Pacing.OnDemand(CheckInterval), StepAsync);

        // A check exchanges the positions of all buckets, so a long move is checked less often than a short one.
        var isDue = topology.Placement.HasChanged && _worker.IsRested
            && (Progress is not { } last || clock.Now - _checkedAt >= CheckInterval + MoveEstimate.ExtraDelayAfter(last));
        if (isDue && (_worker.HasFailed || NeedsCheck || departed.IsAnyAwake || departed.IsRetryDue))
        {
            _worker.Wake();
        }
    }

    private static LogIndex FindLeastCommit(PlacementMap placement, BucketId bucket, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        placement.SilosOf(bucket).ToArray().Min(holder => others[holder].Report![bucket].Commit);

    /// <summary>
    /// Counts the target replicas of a bucket that report the given state in this topology. A replica is settled if it has applied the target configuration
    /// and holds no later one. A replica that is down or does not know the topology yet counts for neither state.
    /// </summary>
    private static int CountTargets(PlacementMap placement, BucketId bucket, Func<DatacenterId, PositionReport?> reportOf, bool isSettled)
    {
        var count = 0;
        foreach (var target in placement.SilosOf(bucket))
        {
            count += reportOf(target) is { } report && report.Epoch == placement.Topology.Epoch && report[bucket].IsSettled == isSettled ? 1 : 0;
        }

        return count;
    }

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        var vacatesAgain = departed.TryBeginRetry();
        await (NeedsCheck || vacatesAgain ? CheckAsync(vacatesAgain) : departed.CloseAwakeAsync());
        _checkedAt = clock.Now;
        return CheckInterval;
    }

    private async Task CheckAsync(bool vacatesAgain)
    {
        var placement = topology.Placement;
        var others = await peerPositions.QueryAsync();
        var own = await localPositions.GetRecentAsync();
        Func<DatacenterId, PositionReport?> reportOf = datacenter => datacenter == topology.Local ? own : others.GetValueOrDefault(datacenter).Report;
        topology.Children.Update(placement, reportOf);
        topology.Silent = [.. placement.Topology.Silos.Select(static silo => silo.Id).Where(silo => reportOf(silo) is null)];
        var arrived = 0;
        HashSet<BucketId> stillVoting = [];
        HashSet<KeyspaceId> moving = [];
        foreach (var bucket in placement.AllBuckets)
        {
            var hasLog = own[bucket].Last > LogIndex.None;
            if (CountTargets(placement, bucket, reportOf, isSettled: true) < placement.SilosOf(bucket).Length)
            {
                moving.Add(bucket.Keyspace);
                FollowMoving(placement, bucket, hasLog, reportOf, stillVoting);
                continue;
            }

            if (!placement.IsHeldBy(bucket, topology.Local) && hosts.StatusOf(bucket) is var left && (left is not null || hasLog)
                && !topology.Children.AllowsDrop(placement, bucket, topology.Local, left))
            {
                continue;
            }

            arrived++;
            var hasJustLeft = topology.RecordArrival(placement, bucket) && hasLog;
            if (hasJustLeft || (vacatesAgain && departed.HasRecords(bucket) && !placement.IsHeldBy(bucket, topology.Local)))
            {
                departed.Vacate(bucket, FindLeastCommit(placement, bucket, others), hasJustLeft);
            }
            else if (topology.HasDeparted(bucket) && loaded.IsAwake(bucket))
            {
                // A replica that has not learned of its removal would campaign forever.
                await hosts.CloseAsync(bucket);
            }
        }

        (_stillVoting, _moving) = (stillVoting, moving);
        var progress = new MoveProgress(placement.Topology.Epoch, arrived, placement.AllBuckets.Length);
        _progress = progress with { Remaining = _estimate.Update(progress, clock.Now) };
    }

    /// <summary>Records the voters of a bucket that has not arrived, and wakes its group if that can help.</summary>
    private void FollowMoving(PlacementMap placement, BucketId bucket, bool hasLog, Func<DatacenterId, PositionReport?> reportOf, HashSet<BucketId> stillVoting)
    {
        var voters = KnownVoters.Of(placement, bucket, reportOf);
        if (!voters.IsEmpty)
        {
            topology.RecordVoters(bucket, voters.ToArray());
        }
        else
        {
            topology.AssumeVoters(bucket, KnownVoters.Estimate(placement, bucket, reportOf));
        }

        // A child that does not exist yet will have the voters of its parent, which comes earlier in the order of buckets.
        if (placement.IsNewChild(bucket) && !topology.Children.Exists(bucket)
            ? stillVoting.Contains(placement.ParentOf(bucket))
            : voters.IsEmpty || voters.Contains(topology.Local))
        {
            stillVoting.Add(bucket);
        }

        // A replica that is not a founder and has never heard from a leader cannot act for its group.
        var canAct = hasLog || (placement.FoundersOf(bucket).Contains(topology.Local) && topology.HasFoundingIncarnation(bucket));

        // A replica reports its voters only once it has been loaded. If the targets are dead, nothing else shows that the bucket is still here.
        var mayKnowVoters = voters.IsEmpty && hosts.StatusOf(bucket) is null;
        if (canAct && !loaded.IsAwake(bucket) && (mayKnowVoters || CountTargets(placement, bucket, reportOf, isSettled: false) > 0))
        {
            waker.OnUnsettled(bucket, hasLog, voters);
        }
    }
}
