using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Service.Availability;

/// <summary>
/// Decides whether a datacenter may be stopped. Each of its buckets needs a majority of voters in other datacenters that are reachable and have all committed
/// entries. Does no IO.
/// </summary>
/// <param name="placement">The placement of the buckets.</param>
/// <param name="local">The datacenter that is to be stopped.</param>
internal sealed class StopDecider(PlacementMap placement, DatacenterId local)
{
    /// <summary>Returns why a silo that is up to date cannot accept further writes, as the predicate of a sentence; null if it can.</summary>
    public Func<SiloId, string?> FindIllness { get; init; } = static _ => null;

    /// <summary>Finds the highest known commit index of each bucket, which the other replicas must reach.</summary>
    /// <param name="own">The positions of the local replicas.</param>
    /// <param name="others">The responses of the other datacenters.</param>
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

    /// <summary>Computes the advice from the reported positions.</summary>
    /// <param name="committed">
    /// The result of <see cref="FindCommitted"/>. It must be older than <paramref name="others"/>, so that writes in flight do not count as missing.
    /// </param>
    /// <param name="others">The response of every reachable datacenter.</param>
    /// <param name="own">The positions of the local replicas. Required after a topology change, when the voters can only be derived from all reports.</param>
    public StopAdvice Decide(
        IReadOnlyDictionary<BucketId, LogIndex> committed, IReadOnlyDictionary<DatacenterId, PositionAnswer> others, PositionReport? own = null)
    {
        foreach (var (datacenter, answer) in others.OrderBy(static other => other.Key.Value))
        {
            if (answer.Report?.Epoch > placement.Topology.Epoch)
            {
                // The later topology may have buckets that depend on this datacenter and are unknown here.
                var name = placement.Topology.FindSilo(datacenter)?.Name;
                var title = placement.Topology.TitleOf(datacenter);
                return new StopAdvice(
                    0,
                    [],
                    [new StopObstacle(
                        StopObstacle.OtherTopology, name, 0, $"{title} uses a newer topology, which this datacenter has not received yet.")]);
            }
        }

        var found = new SortedDictionary<(DatacenterId Datacenter, string Code), (int Buckets, ulong Entries)>(
            Comparer<(DatacenterId Datacenter, string Code)>.Create(static (a, b) =>
                a.Datacenter != b.Datacenter ? a.Datacenter.Value.CompareTo(b.Datacenter.Value) : string.CompareOrdinal(a.Code, b.Code)));
        var buckets = ImmutableArray.CreateBuilder<BucketId>();
        var count = 0;

        // A child that no silo reports does not exist yet, and its parent has its records.
        foreach (var bucket in placement.AllBuckets.Where(bucket => !placement.IsNewChild(bucket) || committed.ContainsKey(bucket)))
        {
            var voters = KnownVoters.Of(placement, bucket, datacenter => datacenter == local ? own : others.GetValueOrDefault(datacenter).Report);

            // If the voters are unknown, the bucket is moving and may need every datacenter.
            var holders = voters.IsEmpty ? placement.SilosOf(bucket) : voters;
            if (!voters.IsEmpty && (!voters.Contains(local) || CanDoWithout(bucket, holders, committed.GetValueOrDefault(bucket), others, found: null)))
            {
                continue;
            }

            // The assigned silos may explain why the voters are unknown, but they prove nothing.
            if (CanDoWithout(bucket, holders, committed.GetValueOrDefault(bucket), others, found))
            {
                found[(DatacenterId.None, StopObstacle.Unknown)] = (found.GetValueOrDefault((DatacenterId.None, StopObstacle.Unknown)).Buckets + 1, 0);
            }

            if (count++ < StopAdvice.MaxBuckets)
            {
                buckets.Add(bucket);
            }
        }

        return new StopAdvice(
            count,
            buckets.ToImmutable(),
            [.. found.Select(obstacle => Describe(obstacle.Key.Datacenter, obstacle.Key.Code, obstacle.Value.Buckets, obstacle.Value.Entries))]);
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

            if (FindObstacle(holder, bucket, committed, others.TryGetValue(holder, out var answer) ? answer : null) is not (var code, var entries))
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

    private (string Code, ulong Entries)? FindObstacle(SiloId holder, BucketId bucket, LogIndex committed, PositionAnswer? answer)
    {
        if (answer is not { } given)
        {
            return (StopObstacle.Down, 0);
        }

        if (given.Report is not { } report)
        {
            return (StopObstacle.Unknown, 0);
        }

        // A datacenter reports nothing for a keyspace that it does not know yet, and a missing position would count as a voter.
        if (report.Epoch != Epoch.None && report.Epoch < placement.KeyspaceOf(bucket)?.Changed)
        {
            return (StopObstacle.OtherTopology, 0);
        }

        var position = report[bucket];
        return !position.Votes ? (StopObstacle.Joining, 0)
            : FindIllness(holder) is not null ? (StopObstacle.Unhealthy, 0)
            : position.Commit < committed ? (StopObstacle.Behind, committed.Value - position.Commit.Value)
            : null;
    }

    private StopObstacle Describe(DatacenterId datacenter, string code, int buckets, ulong entries)
    {
        var name = placement.Topology.FindSilo(datacenter)?.Name;
        var title = placement.Topology.TitleOf(datacenter);
        var text = code switch
        {
            StopObstacle.Down => $"{title} cannot be reached.",
            StopObstacle.Joining => $"{title} is not a voter in {buckets} buckets yet: it is joining, or has stopped replicas.",
            StopObstacle.Unhealthy => $"{title} {FindIllness(datacenter)}, so {buckets} buckets might accept no writes.",
            StopObstacle.Behind => $"{title} is behind in {buckets} buckets, by up to {entries} entries.",
            StopObstacle.OtherTopology => $"{title} has not yet received the topology that {buckets} buckets use.",
            StopObstacle.TooFewReplicas => $"{buckets} buckets have only {entries} replicas, so a majority needs all of them.",
            _ when name is null => $"The voters of {buckets} buckets are changing, and are not confirmed yet.",
            _ => $"{title} does not report the state of its replicas: it is starting, or is about to stop.",
        };
        return new StopObstacle(code, name, buckets, text);
    }
}
