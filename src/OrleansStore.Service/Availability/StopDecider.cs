using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Service.Availability;

/// <summary>Decides whether a datacenter may be stopped: each of its buckets needs a majority of voters elsewhere that can be reached and have everything that is committed. Pure.</summary>
/// <param name="placement">Who holds which bucket.</param>
/// <param name="local">The datacenter that is to be stopped.</param>
internal sealed class StopDecider(PlacementMap placement, DatacenterId local)
{
    /// <summary>What is known to be committed of each bucket: what the others are measured by.</summary>
    /// <param name="own">What the replicas here hold.</param>
    /// <param name="others">What the others have answered.</param>
    public static Dictionary<BucketId, LogIndex> FindCommitted(PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others)
    {
        var committed = new Dictionary<BucketId, LogIndex>();
        foreach (var report in others.Values.Select(static answer => answer.Report).Prepend(own))
        {
            foreach (var position in report?.Positions ?? [])
            {
                if (position.Commit > committed.GetValueOrDefault(position.Bucket))
                {
                    committed[position.Bucket] = position.Commit;
                }
            }
        }

        return committed;
    }

    /// <summary>Decides.</summary>
    /// <param name="committed">What <see cref="FindCommitted"/> found; earlier than <paramref name="others"/> answered, so that writes under way do not count as missing.</param>
    /// <param name="others">What every datacenter that can be reached has answered.</param>
    /// <param name="own">What the replicas here hold; needed where the topology has changed, for then who votes in a bucket is only known from all of them.</param>
    public StopAdvice Decide(IReadOnlyDictionary<BucketId, LogIndex> committed, IReadOnlyDictionary<DatacenterId, PositionAnswer> others, PositionReport? own = null)
    {
        foreach (var (datacenter, answer) in others.OrderBy(static other => other.Key.Value))
        {
            if (answer.Report?.Epoch > placement.Topology.Epoch)
            {
                // It may have buckets that count on this datacenter, and of which nothing is known here.
                var name = placement.Topology.Find(datacenter)?.Name;
                return new StopAdvice(0, [], [new StopObstacle(StopObstacle.OtherTopology, name, 0, $"Datacenter {name} goes by a later topology, which is not known here yet.")]);
            }
        }

        var found = new SortedDictionary<(DatacenterId Datacenter, string Code), (int Buckets, ulong Entries)>(
            Comparer<(DatacenterId Datacenter, string Code)>.Create(static (a, b) =>
                a.Datacenter != b.Datacenter ? a.Datacenter.Value.CompareTo(b.Datacenter.Value) : string.CompareOrdinal(a.Code, b.Code)));
        var buckets = ImmutableArray.CreateBuilder<BucketId>();
        var count = 0;
        foreach (var bucket in placement.AllBuckets)
        {
            var voters = KnownVoters.Of(placement, bucket, datacenter => datacenter == local ? own : others.GetValueOrDefault(datacenter).Report);

            // Where that is not known the bucket is on its way, and may need everybody.
            var holders = voters.IsEmpty ? placement.DatacentersOf(bucket) : voters;
            if ((!voters.IsEmpty && !voters.Contains(local)) || CanDoWithout(bucket, holders, committed.GetValueOrDefault(bucket), others, found: null))
            {
                continue;
            }

            CanDoWithout(bucket, holders, committed.GetValueOrDefault(bucket), others, found);
            if (count++ < StopAdvice.MaxBuckets)
            {
                buckets.Add(bucket);
            }
        }

        return new StopAdvice(count, buckets.ToImmutable(), [.. found.Select(obstacle => Describe(obstacle.Key.Datacenter, obstacle.Key.Code, obstacle.Value.Buckets, obstacle.Value.Entries))]);
    }

    private bool CanDoWithout(
        BucketId bucket,
        ReadOnlySpan<DatacenterId> holders,
        LogIndex committed,
        IReadOnlyDictionary<DatacenterId, PositionAnswer> others,
        SortedDictionary<(DatacenterId Datacenter, string Code), (int Buckets, ulong Entries)>? found)
    {
        var fit = 0;
        foreach (var holder in holders)
        {
            if (holder == local)
            {
                continue;
            }

            if (FindObstacle(bucket, committed, others.TryGetValue(holder, out var answer) ? answer : null) is not (var code, var entries))
            {
                fit++;
            }
            else if (found is not null)
            {
                var before = found.GetValueOrDefault((holder, code));
                found[(holder, code)] = (before.Buckets + 1, Math.Max(before.Entries, entries));
            }
        }

        var canDo = fit > holders.Length / 2;
        if (!canDo && found is not null && holders.Length - 1 <= holders.Length / 2)
        {
            var before = found.GetValueOrDefault((DatacenterId.None, StopObstacle.TooFewReplicas));
            found[(DatacenterId.None, StopObstacle.TooFewReplicas)] = (before.Buckets + 1, (ulong)holders.Length);
        }

        return canDo;
    }

    private (string Code, ulong Entries)? FindObstacle(BucketId bucket, LogIndex committed, PositionAnswer? answer)
    {
        if (answer is not { } given)
        {
            return (StopObstacle.Down, 0);
        }

        if (given.Report is not { } report)
        {
            return (StopObstacle.Unknown, given.IsOlderRelease ? 1UL : 0);
        }

        // Of a keyspace that it has not heard of it says nothing, which would pass for "votes".
        if (report.Epoch != Epoch.None && report.Epoch < placement.KeyspaceOf(bucket)?.Changed)
        {
            return (StopObstacle.OtherTopology, 0);
        }

        var position = report[bucket];
        return !position.Votes ? (StopObstacle.Joining, 0)
            : position.Commit < committed ? (StopObstacle.Behind, committed.Value - position.Commit.Value)
            : null;
    }

    private StopObstacle Describe(DatacenterId datacenter, string code, int buckets, ulong entries)
    {
        var name = placement.Topology.Find(datacenter)?.Name;
        var text = code switch
        {
            StopObstacle.Down => $"Datacenter {name} cannot be reached.",
            StopObstacle.Joining => $"Datacenter {name} has no vote yet in {buckets} buckets: it joins, or has stopped replicas.",
            StopObstacle.Behind => $"Datacenter {name} is behind in {buckets} buckets, by up to {entries} entries.",
            StopObstacle.OtherTopology => $"Datacenter {name} has not heard yet of the topology that {buckets} buckets go by.",
            StopObstacle.TooFewReplicas => $"{buckets} buckets have {entries} replicas, and a majority is all of them.",
            _ when entries > 0 => $"Datacenter {name} runs an older release, which does not tell what its replicas hold.",
            _ => $"Datacenter {name} does not tell what its replicas hold: it starts, or is about to stop.",
        };
        return new StopObstacle(code, name, buckets, text);
    }
}
