using OrleansStore.Placement;

namespace OrleansStore.Service.Availability;

/// <summary>Determines from position reports which buckets were written while this datacenter was away, and when it has caught up. Does no IO.</summary>
/// <remarks>
/// <para>A replica has missed nothing if its commit index covers the logs of enough other replicas to form a majority with itself. A committed entry is on a
/// majority, and any two majorities share a replica. Hibernating groups are compared by their stored positions, so no group wakes if all its replicas are
/// equal.</para>
/// <para>The target index is fixed at the first comparison, or a busy bucket would never catch up. Later reports can only lower it, because the uncommitted
/// tail of a log may have been truncated.</para>
/// </remarks>
/// <param name="placement">The placement of the buckets.</param>
/// <param name="local">This datacenter.</param>
internal sealed class MissedWrites(PlacementMap placement, DatacenterId local)
{
    // The commit index that each lagging local replica must reach. Null until a comparison has completed.
    private Dictionary<BucketId, LogIndex>? _targets;

    /// <summary>Whether the lagging buckets are known.</summary>
    public bool IsKnown => _targets is not null;

    /// <summary>The buckets that are behind.</summary>
    public IReadOnlyCollection<BucketId> Buckets => _targets is null ? [] : _targets.Keys;

    /// <summary>Discards the last comparison, because this datacenter was cut off.</summary>
    public void Forget() => _targets = null;

    /// <summary>Makes a new comparison, even if all buckets had caught up.</summary>
    /// <param name="own">The positions of the local replicas.</param>
    /// <param name="others">The response of every reachable datacenter.</param>
    /// <returns>False if too few datacenters have responded. Nothing changes then.</returns>
    public bool TryCompare(PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others)
    {
        var targets = new Dictionary<BucketId, LogIndex>();
        foreach (var bucket in placement.AllBuckets)
        {
            var holders = placement.HasChanged ? VotersOf(bucket, own, others) : placement.SilosOf(bucket);

            // A failed replica cannot catch up. It is reported separately.
            if (!holders.Contains(local) || !own[bucket].Votes)
            {
                continue;
            }

            var (target, reachable, heard) = Ask(bucket, holders, others);
            if (reachable <= holders.Length / 2)
            {
                // The bucket has no majority now. It is compared when more datacenters are back.
                continue;
            }

            if (heard <= holders.Length / 2)
            {
                return false;
            }

            if (own[bucket].Commit < target)
            {
                targets.Add(bucket, target);
            }
        }

        _targets = targets;
        return true;
    }

    /// <summary>Updates the lagging buckets from new reports.</summary>
    /// <param name="own">The positions of the local replicas.</param>
    /// <param name="others">The response of every reachable datacenter.</param>
    public void Follow(PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others)
    {
        var targets = _targets ?? [];
        foreach (var (bucket, before) in targets.ToArray())
        {
            var holders = placement.HasChanged ? VotersOf(bucket, own, others) : placement.SilosOf(bucket);
            var (found, reachable, heard) = Ask(bucket, holders, others);
            var target = heard > holders.Length / 2 && found < before ? found : before;
            if (own[bucket] is var position && (position.Commit >= target || !position.Votes || reachable <= holders.Length / 2 || !holders.Contains(local)))
            {
                // A bucket without a majority is compared again when more datacenters are back. A bucket that has moved away is no longer replicated to the
                // local replica, which may not know about the move.
                targets.Remove(bucket);
            }
            else
            {
                targets[bucket] = target;
            }
        }
    }

    private ReadOnlySpan<DatacenterId> VotersOf(BucketId bucket, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others) =>
        KnownVoters.Of(placement, bucket, datacenter => datacenter == local ? own : others.GetValueOrDefault(datacenter).Report);

    private (LogIndex Target, int Reachable, int Heard) Ask(
        BucketId bucket, ReadOnlySpan<DatacenterId> holders, IReadOnlyDictionary<DatacenterId, PositionAnswer> others)
    {
        var (target, reachable, heard) = (LogIndex.None, 1, 1);
        foreach (var holder in holders)
        {
            if (holder == local || !others.TryGetValue(holder, out var answer))
            {
                continue;
            }

            // Learners and stopped replicas do not count for a majority: an entry that only they have is not committed, and a stopped replica never drops it.
            var position = answer.Report?[bucket];
            reachable += position is { Votes: false } ? 0 : 1;
            heard += position is { Votes: true } ? 1 : 0;
            if (position is { Votes: true } held && held.Last > target)
            {
                target = held.Last;
            }
        }

        return (target, reachable, heard);
    }
}
