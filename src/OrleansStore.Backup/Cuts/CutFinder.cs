using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Wire;

namespace OrleansStore.Backup.Cuts;

/// <summary>Finds a <see cref="Cut"/>: it has all silos postpone their writes, and queries the log positions until two rounds in a row agree.</summary>
/// <remarks>An instance finds one cut.</remarks>
/// <param name="router">The router of the default keyspace.</param>
/// <param name="silo">The buckets of this process.</param>
/// <param name="random">The source of cut ids.</param>
/// <param name="fixedHold">The longest time for which one attempt postpones writes; null to derive it from the round trips.</param>
internal sealed class CutFinder(KeyspaceRouter router, BucketSilo silo, IRandomSource random, TimeSpan? fixedHold)
{
    private const int MaxAttempts = 10;
    private const int MaxWaking = 32;

    // The pause after an attempt is at least as long as the hold, so writes run for most of the time.
    private const int MaxPauseInHolds = 4;
    private const int RoundsPerHold = 3;
    private const int RoundTripsPerHold = 5;
    private const double HoldGrowth = 1.5;
    private const int RoundTripsPerPause = 8;
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(3);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(10);

    private TimeSpan _hold = fixedHold ?? BackupRunner.DefaultHold;

    // The keyspaces with a bucket that has no majority. The cut leaves them out.
    private ImmutableHashSet<KeyspaceId> _unavailable = [];

    // No split begins while the silos keep any cut. This one has no other purpose, and covers the pauses between the attempts.
    private CutMessage? _splitPause;

    /// <exception cref="StoreException">A bucket of the default keyspace has no majority, or no attempt succeeded.</exception>
    public async Task<Cut> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                PauseSplits();
                var (cut, obstacle) = await TryFindAsync(cancellationToken);
                if (cut is not null && (obstacle = await DropIfChildIsMissingAsync(cut, cancellationToken)) is null)
                {
                    return cut;
                }

                if (attempt == MaxAttempts)
                {
                    throw Unavailable($"No consistent state of the store was found in {MaxAttempts} attempts. In the last one, {obstacle}");
                }

                await Task.Delay(_hold * Math.Min(attempt, MaxPauseInHolds), router.Time, cancellationToken);
            }
        }
        finally
        {
            if (_splitPause is not null)
            {
                silo.Announce(_splitPause with { Step = CutStep.Release });
            }
        }
    }

    private static StoreException Unavailable(string message) => new(ErrorCode.Unavailable, message, isTransient: true);

    private static string Describe(PlacementMap placement, BucketId bucket) =>
        $"bucket {bucket.Number} of the keyspace {placement.KeyspaceOf(bucket)?.Name ?? Keyspace.DefaultName}";

    private void PauseSplits()
    {
        if (silo.Placement.Topology.KeyspaceSet.Splits.Values.Any(static plan => plan.IsOpen))
        {
            silo.Announce(_splitPause ??= new CutMessage(random.NextUInt64(), CutStep.Keep, router.Wall));
        }
    }

    /// <summary>A split is committed before its child exists. A cut in between lacks half of the records, which only the parent's state shows.</summary>
    /// <returns>The reason why the cut was disposed of; null if it is whole.</returns>
    private async Task<string?> DropIfChildIsMissingAsync(Cut cut, CancellationToken cancellationToken)
    {
        var (placement, reader, isWhole) = (cut.Placement, new CutReader(cut, router, silo), false);
        try
        {
            List<BucketId> parents = [.. placement.AllBuckets.Where(bucket => placement.IsSplitting(bucket) && cut.HalvesOf(bucket) is [_])];
            await Workers.ForEachAsync(parents, MaxWaking, RequireUndividedAsync, cancellationToken);
            isWhole = true;
            return null;
        }
        catch (CutLostException lost)
        {
            return $"{lost.Message}.";
        }
        finally
        {
            await (isWhole ? ValueTask.CompletedTask : cut.DisposeAsync());
        }

        async Task RequireUndividedAsync(BucketId parent, CancellationToken stop)
        {
            if (await reader.CountSplitsAsync(parent, stop) != placement.RangeOf(parent).Splits && !cut.Unavailable.Contains(parent.Keyspace))
            {
                throw new CutLostException($"{Describe(placement, parent)} was being split");
            }
        }
    }

    private async Task<(Cut? Cut, string? Obstacle)> TryFindAsync(CancellationToken cancellationToken)
    {
        var (placement, mark) = (silo.Placement, new CutMessage(random.NextUInt64(), CutStep.Mark, router.Wall));
        (Cut? Cut, string? Obstacle) result = default;
        try
        {
            var (all, awaited) = await ProbeAsync(placement, mark);
            await WakeUnsettledAsync(placement, all, cancellationToken);
            return result = await HoldAsync(placement, mark, awaited, cancellationToken);
        }
        finally
        {
            if (result.Cut is null)
            {
                silo.Announce(mark with { Step = CutStep.Release });
            }
        }
    }

    /// <summary>Queries the positions without a hold, and chooses the silos for which the rounds of the hold will wait.</summary>
    /// <remarks>A silo that is far away, or whose database hangs, would use up the hold. It is left out if all buckets can do without it.</remarks>
    private async Task<(PositionRound All, HashSet<DatacenterId> Awaited)> ProbeAsync(PlacementMap placement, CutMessage mark)
    {
        var since = router.Now;
        var responses = await Task.WhenAll(silo.AnnounceAndQuery(mark).Select(async each => (each.From, Report: await each.Report, Took: router.Now - since)));
        var all = responses.Where(static each => each.Report is not null).ToList();
        var prompt = all.FindAll(each => each.From == silo.Local || each.Took * RoundsPerHold <= _hold);
        ExtendHold(all.Select(static each => each.Took).DefaultIfEmpty().Max() * RoundTripsPerHold);
        var round = new PositionRound(placement, prompt.Select(static each => (each.From, each.Report)));
        var isEnough = BucketsOf(placement, round).All(bucket => round.Compare(bucket, LogIndex.None) != LogComparison.TooFewVoters);
        return (new(placement, all.Select(static each => (each.From, each.Report))), [.. (isEnough ? prompt : all).Select(static each => each.From)]);
    }

    /// <summary>
    /// Makes sure that each bucket with open entries has a leader that will commit them. A sleeping group would not, and no write should wait for an attempt
    /// that cannot succeed.
    /// </summary>
    private async Task WakeUnsettledAsync(PlacementMap placement, PositionRound round, CancellationToken cancellationToken)
    {
        List<BucketId> unsettled = [.. BucketsOf(placement, round).Where(bucket => round.Compare(bucket, round.CommitOf(bucket)) != LogComparison.Confirmed)];
        await Workers.ForEachAsync(unsettled, MaxWaking, WakeAsync, cancellationToken);

        async Task WakeAsync(BucketId bucket, CancellationToken stop)
        {
            // If the topology has changed, the bucket may be gone. The attempt then fails, and the next one has the new topology.
            if (_unavailable.Contains(bucket.Keyspace) || !IsCurrent(placement) || await router.Directory.TryReachLeaderAsync(bucket, LeaderTimeout, stop)
                || !IsCurrent(placement))
            {
                return;
            }

            if (bucket.Keyspace == KeyspaceId.Default)
            {
                throw Unavailable($"A backup or an export needs a majority of {Describe(placement, bucket)}, but it has none. See 'ostore status'.");
            }

            ImmutableInterlocked.Update(ref _unavailable, keyspaces => keyspaces.Add(bucket.Keyspace));
        }
    }

    private async Task<(Cut? Cut, string? Obstacle)> HoldAsync(
        PlacementMap placement, CutMessage mark, HashSet<DatacenterId> awaited, CancellationToken cancellationToken)
    {
        var (since, hold) = (router.Now, _hold);
        var first = await QueryAsync(placement, mark with { Hold = hold }, awaited);
        var pause = ShortestPause + ((router.Now - since) / RoundTripsPerPause);
        while (true)
        {
            if (FindUnconfirmed(placement, first, first) is not null)
            {
                // Entries are still being committed. That takes a round trip and a write to the disks, and a round takes only the round trip.
                await Task.Delay(pause, router.Time, cancellationToken);
            }

            var time = router.Wall;
            var second = await QueryAsync(placement, mark, awaited);
            if (FindUnconfirmed(placement, first, second) is not var (bucket, comparison))
            {
                silo.Announce(mark with { Step = CutStep.Keep });

                // This query begins after the instant of the cut. A keyspace that was created before, or a bucket that moved, shows as a later epoch.
                return await router.Status.FindLatestEpochAsync() <= placement.Topology.Epoch
                    ? (new Cut(silo, mark, first, second) { Time = time, Placement = placement, Unavailable = _unavailable }, null)
                    : (null, "the datacenters, silos or keyspaces changed.");
            }

            if (comparison == LogComparison.TooFewVoters)
            {
                return (null, $"fewer than a majority of the voters of {Describe(placement, bucket)} responded to this datacenter.");
            }

            if (router.Now - since >= hold)
            {
                ExtendHold(hold * HoldGrowth);
                return (null, $"{Describe(placement, bucket)} did not come to rest in {hold.TotalMilliseconds:F0} ms. A longer --backup-hold may help.");
            }

            first = second;
        }
    }

    private (BucketId Bucket, LogComparison Comparison)? FindUnconfirmed(PlacementMap placement, PositionRound first, PositionRound second)
    {
        foreach (var bucket in BucketsOf(placement, first))
        {
            if (second.Compare(bucket, first.CommitOf(bucket)) is not LogComparison.Confirmed and var comparison)
            {
                return (bucket, comparison);
            }
        }

        return null;
    }

    private void ExtendHold(TimeSpan wanted) => _hold = fixedHold ?? TimeSpan.FromTicks(Math.Clamp(wanted.Ticks, _hold.Ticks, BackupRunner.MaxHold.Ticks));

    private IEnumerable<BucketId> BucketsOf(PlacementMap placement, PositionRound round) =>
        placement.AllBuckets.Where(bucket => !_unavailable.Contains(bucket.Keyspace) && !round.LacksChild(bucket));

    private bool IsCurrent(PlacementMap placement) => router.Map.Topology.Epoch == placement.Topology.Epoch;

    private async Task<PositionRound> QueryAsync(PlacementMap placement, CutMessage message, HashSet<DatacenterId> awaited)
    {
        var responses = silo.AnnounceAndQuery(message).Where(each => awaited.Contains(each.From));
        return new PositionRound(placement, await Task.WhenAll(responses.Select(static async each => (each.From, await each.Report))));
    }
}
