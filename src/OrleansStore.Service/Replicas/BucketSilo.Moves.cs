using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas;

/// <content>
/// Moves buckets after a topology change. Each leader changes its own group one step at a time (<see cref="MembershipStep"/>). This part wakes idle groups,
/// releases replicas that have moved away, and reports the progress.
/// </content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan MoveCheckInterval = TimeSpan.FromSeconds(1);

    // Buckets whose group is known to no longer include this datacenter in the current topology.
    private readonly ConcurrentDictionary<BucketId, bool> _left = new();

    // The last known voters of the buckets that are still moving.
    private readonly ConcurrentDictionary<BucketId, DatacenterId[]> _voters = new();

    // Moving buckets whose group has, or may have, a voter in this datacenter, as of the last move check. The set is replaced, never modified.
    private volatile HashSet<BucketId> _countedOn = [];
    private volatile MoveProgress? _moves;
    private readonly MoveEstimate _estimate = new();
    private readonly MoveWaker _moveWaker;
    private volatile bool _isCheckingMoves;
    private MonotonicTime _nextMoveCheck;
    private int _moving;

    /// <summary>The progress of bucket moves; null if the topology has never changed or the first check has not finished.</summary>
    public MoveProgress? Moves => _moves is { } moves && moves.Epoch == Placement.Topology.Epoch ? moves : null;

    // A check exchanges the positions of all buckets, so a long move is checked less often than a short one.
    private bool IsMoveCheckDeferred => Moves is { } moves && Now < _nextMoveCheck + MoveEstimate.ExtraDelayAfter(moves);

    /// <summary>Adopts a new topology. The links must already know its datacenters.</summary>
    /// <param name="next">The topology; one of an epoch that is not higher is ignored (invariant "epochs only rise").</param>
    public void ChangeTopology(PlacementMap next)
    {
        ArgumentNullException.ThrowIfNull(next);
        PlacementMap before;
        lock (_gate)
        {
            if (next.Topology.Epoch <= Placement.Topology.Epoch)
            {
                return;
            }

            before = Placement;
            foreach (var bucket in next.AllBuckets.Where(before.Contains))
            {
                // Assume the old voters until a move check finds the current ones.
                if (!before.DatacentersOf(bucket).SequenceEqual(next.DatacentersOf(bucket)))
                {
                    _voters.TryAdd(bucket, before.DatacentersOf(bucket).ToArray());
                }
            }

            _environment = _environment with { Placement = next };

            // Do this before other datacenters can see the new epoch.
            CloseGone(next);
            Messenger.Epoch = next.Topology.Epoch;
            _missed = new MissedWrites(next, Local);
            _left.Clear();
        }

        // The next tick refreshes the cluster view, so that every awake group checks its membership.
        _mustCompare = _mayLearnersLag = true;
        if (next.Topology.Keyspaces.Any(keyspace => keyspace.Id.Value > before.Topology.LastKeyspace.Value && HasLostFounder(keyspace)))
        {
            // The buckets were woken for that datacenter's new incarnation before these existed.
            WakeForMembers();
        }

        LogTopologyChanged(next.Topology.Epoch, string.Join(", ", next.Topology.Datacenters.Select(static datacenter => datacenter.Name)));
    }

    internal bool TryBeginMove()
    {
        if (Interlocked.Increment(ref _moving) <= Options.MaxMovingBuckets)
        {
            return true;
        }

        Interlocked.Decrement(ref _moving);
        return false;
    }

    internal void EndMove() => Interlocked.Decrement(ref _moving);

    /// <summary>
    /// Whether a bucket has or should have a local replica: the ring assigns it here, this datacenter founded it, or storage holds data of it.
    /// </summary>
    private bool MayHold(BucketId bucket)
    {
        if (!IsBucket(bucket))
        {
            return false;
        }

        var placement = Placement;
        return placement.IsHeldBy(bucket, Local)
            || (placement.HasChanged && (placement.FoundersOf(bucket).Contains(Local) || _stored.ContainsKey(bucket)));
    }

    /// <summary>Called with each tick.</summary>
    private void FollowTopology()
    {
        _moveWaker.Tick();
        if (!Placement.HasChanged || _isCheckingMoves || _isStopping || StorageFailure is not null || Now < _nextMoveCheck || IsMoveCheckDeferred)
        {
            return;
        }

        if (Moves is not { IsComplete: true })
        {
            _isCheckingMoves = true;
            RunInTurns(CheckMovesAsync);
        }
        else if (_left.Keys.Any(IsAwake))
        {
            _isCheckingMoves = true;
            RunInTurns(CloseLeftAsync);
        }
    }

    /// <summary>Closes removed replicas that a late message from a former leader has woken. No leader would let them hibernate again.</summary>
    private async Task CloseLeftAsync()
    {
        try
        {
            foreach (var bucket in _left.Keys.Where(IsAwake))
            {
                await CloseAsync(bucket);
            }
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            // The next pass tries again.
        }
        finally
        {
            _nextMoveCheck = Now + MoveCheckInterval;
            _isCheckingMoves = false;
        }
    }

    private async Task CheckMovesAsync()
    {
        try
        {
            var placement = Placement;
            var others = await QueryPositionsAsync(Now);
            var own = await ListPositionsAsync();
            var settled = 0;
            HashSet<BucketId> countedOn = [];
            foreach (var bucket in placement.AllBuckets)
            {
                if (IsSettledEverywhere(placement, bucket, own, others))
                {
                    settled++;
                    if (HasLeft(placement, bucket) && own[bucket].Last > LogIndex.None)
                    {
                        // Keep its term, vote and last entry, so that it cannot come back as a replica that never voted.
                        HostOfMember(bucket)?.Post(new HostInput.Vacate(FindLeastCommit(placement, bucket, others)));
                    }
                    else if (_left.ContainsKey(bucket) && IsAwake(bucket))
                    {
                        // A replica that has not learned of its removal would campaign forever.
                        await CloseAsync(bucket);
                    }

                    continue;
                }

                var voters = KnownVoters.Of(placement, bucket, datacenter => datacenter == Local ? own : others.GetValueOrDefault(datacenter).Report);
                if (!voters.IsEmpty)
                {
                    _voters[bucket] = voters.ToArray();
                }

                if (voters.IsEmpty || voters.Contains(Local))
                {
                    countedOn.Add(bucket);
                }

                if (!IsAwake(bucket) && HasSay(placement, bucket, own) && IsAnyUnsettled(placement, bucket, own, others))
                {
                    _moveWaker.OnUnsettled(bucket, hasLog: own[bucket].Last > LogIndex.None, voters);
                }
            }

            _countedOn = countedOn;
            var progress = new MoveProgress(placement.Topology.Epoch, settled, placement.AllBuckets.Length);
            _moves = progress with { Remaining = _estimate.Update(progress, Now) };
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            // The next pass tries again.
        }
        finally
        {
            _nextMoveCheck = Now + MoveCheckInterval;
            _isCheckingMoves = false;
        }
    }

    /// <summary>Whether all target replicas of a bucket have applied the target configuration and hold no later one.</summary>
    private bool IsSettledEverywhere(PlacementMap placement, BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        CountHolders(placement, bucket, own, others, isSettled: true) == placement.DatacentersOf(bucket).Length;

    /// <summary>
    /// Whether the group has work to do. A replica that is down or does not know the topology yet does not count, because waking would not help.
    /// </summary>
    private bool IsAnyUnsettled(PlacementMap placement, BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        CountHolders(placement, bucket, own, others, isSettled: false) > 0;

    /// <summary>Counts the target replicas of a bucket that have reported the given settled state in this topology.</summary>
    private int CountHolders(
        PlacementMap placement, BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others, bool isSettled)
    {
        var count = 0;
        foreach (var holder in placement.DatacentersOf(bucket))
        {
            var report = holder == Local ? own : others.GetValueOrDefault(holder).Report;
            count += report is not null && report.Epoch == placement.Topology.Epoch && report[bucket].IsSettled == isSettled ? 1 : 0;
        }

        return count;
    }

    private static LogIndex FindLeastCommit(PlacementMap placement, BucketId bucket, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        placement.DatacentersOf(bucket).ToArray().Min(holder => others[holder].Report![bucket].Commit);

    // A replica that is not a founder and has never heard from a leader cannot act for its group.
    private bool HasSay(PlacementMap placement, BucketId bucket, PositionReport own) =>
        own[bucket].Last > LogIndex.None || (placement.FoundersOf(bucket).Contains(Local) && Members.Current(Local) == FounderOf(bucket, Local));

    /// <summary>Records that a bucket has reached its target placement.</summary>
    /// <returns>Whether this call is the first to find that the group no longer includes this datacenter.</returns>
    private bool HasLeft(PlacementMap placement, BucketId bucket)
    {
        lock (_gate)
        {
            // The topology may have changed since the query, and the bucket may be moving back.
            if (Placement != placement)
            {
                return false;
            }

            _voters.TryRemove(bucket, out _);
            return !placement.IsHeldBy(bucket, Local) && _left.TryAdd(bucket, true);
        }
    }
}
