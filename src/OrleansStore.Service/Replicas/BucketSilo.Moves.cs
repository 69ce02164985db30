using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas;

/// <content>Buckets follow the topology. Each leader changes its own group, one step at a time (<see cref="MembershipStep"/>); this wakes the groups that nobody uses, lets go of what has moved away, and tells how
/// far all of it is.</content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan MoveCheckInterval = TimeSpan.FromSeconds(1);

    // Buckets whose group does without this datacenter for certain, in the present topology.
    private readonly ConcurrentDictionary<BucketId, bool> _left = new();

    // Who votes in the groups of buckets that are not where they should be, as far as is known.
    private readonly ConcurrentDictionary<BucketId, DatacenterId[]> _voters = new();

    // Buckets that are not where they should be, and whose group has a voter of this datacenter, or may have one. As of the last look around, and never changed.
    private volatile HashSet<BucketId> _countedOn = [];
    private volatile MoveProgress? _moves;
    private readonly MoveEstimate _estimate = new();
    private readonly MoveWaker _moveWaker;
    private volatile bool _isCheckingMoves;
    private MonotonicTime _nextMoveCheck;
    private int _moving;

    /// <summary>How far the buckets have followed the topology; null where it is the one that the store was founded with, or nothing was found out yet.</summary>
    public MoveProgress? Moves => _moves is { } moves && moves.Epoch == Placement.Topology.Epoch ? moves : null;

    // A check exchanges the positions of all buckets, so a long move is checked less often than a short one.
    private bool IsMoveCheckDeferred => Moves is { } moves && Now < _nextMoveCheck + MoveEstimate.ExtraDelayAfter(moves);

    /// <summary>Goes over to another topology. The links know its datacenters already.</summary>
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
                // Until more is known they are where they were.
                if (!before.DatacentersOf(bucket).SequenceEqual(next.DatacentersOf(bucket)))
                {
                    _voters.TryAdd(bucket, before.DatacentersOf(bucket).ToArray());
                }
            }

            _environment = _environment with { Placement = next };

            // Before the others hear that this datacenter has gone over.
            CloseGone(next);
            Messenger.Epoch = next.Topology.Epoch;
            _missed = new MissedWrites(next, Local);
            _left.Clear();
        }

        // The next tick looks around, and every group that is awake sees that it may have to change.
        _mustCompare = _mayLearnersLag = true;
        if (next.Topology.Keyspaces.Any(keyspace => keyspace.Id.Value > before.Topology.LastKeyspace.Value && HasLostFounder(keyspace)))
        {
            // The waking for that datacenter's new folder is over, and has missed these buckets.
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

    /// <summary>Whether a bucket has a replica here, or is to have one: it is in the ring, was in that of the founders, or has left something in storage.</summary>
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

    /// <summary>Closes replicas that have left, and that a late message of a former leader has woken: no leader would let them sleep.</summary>
    private async Task CloseLeftAsync()
    {
        try
        {
            foreach (var bucket in _left.Keys.Where(IsAwake))
            {
                await CloseAsync(bucket);
            }
        }
        catch (Exception reason) when (IsPassing(reason))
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
            var others = await AskPositionsAsync(Now);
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
                        // Its term, vote and last entry stay: it must not come back as one that never voted.
                        HostOfMember(bucket)?.Post(new HostInput.Vacate(FindLeastCommit(placement, bucket, others)));
                    }
                    else if (_left.ContainsKey(bucket) && IsAwake(bucket))
                    {
                        // Had it not heard that it was removed, it would campaign for ever.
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
        catch (Exception reason) when (IsPassing(reason))
        {
            // The next pass tries again.
        }
        finally
        {
            _nextMoveCheck = Now + MoveCheckInterval;
            _isCheckingMoves = false;
        }
    }

    /// <summary>Whether all that are to hold a bucket have applied a configuration that has them and nobody else, and hold no later one.</summary>
    private bool IsSettledEverywhere(PlacementMap placement, BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        CountHolders(placement, bucket, own, others, isSettled: true) == placement.DatacentersOf(bucket).Length;

    /// <summary>Whether the group has something to do. A holder that is down, or has not heard of the topology yet, is no reason to wake it: that would change nothing.</summary>
    private bool IsAnyUnsettled(PlacementMap placement, BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        CountHolders(placement, bucket, own, others, isSettled: false) > 0;

    /// <summary>Counts those that are to hold a bucket and have said, in this topology, that it is settled, or that it is not.</summary>
    private int CountHolders(PlacementMap placement, BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others, bool isSettled)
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

    // A replica that came after the founders, and that no leader has talked to, can do nothing for its group.
    private bool HasSay(PlacementMap placement, BucketId bucket, PositionReport own) =>
        own[bucket].Last > LogIndex.None || (placement.FoundersOf(bucket).Contains(Local) && Members.Current(Local) == FounderOf(bucket, Local));

    /// <summary>Notes that a bucket is where a topology wants it.</summary>
    /// <returns>Whether it was found out just now that its group does without this datacenter.</returns>
    private bool HasLeft(PlacementMap placement, BucketId bucket)
    {
        lock (_gate)
        {
            // The topology may have changed since the others were asked, and the bucket be on its way back.
            if (Placement != placement)
            {
                return false;
            }

            _voters.TryRemove(bucket, out _);
            return !placement.IsHeldBy(bucket, Local) && _left.TryAdd(bucket, true);
        }
    }
}
