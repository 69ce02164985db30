using OrleansStore.Buckets.Replicas.LocalState;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Lets distant silos take turns at a key that their callers read, change and conditionally write back.</summary>
/// <remarks>
/// A caller beside the leader would otherwise always write before the read of a distant one has become a write. A silo gets a turn only if its callers
/// evidently read and retry: they lose several times in quick succession, and expect another state of the key each time. A standby that repeats one
/// condition, or an editor that gives up, therefore delays nothing. Turns only delay requests, and a new leader starts without them.
/// </remarks>
internal sealed class KeyTurns(ReplicaClock clock, ReplicaConditions conditions)
{
    private const int MaxKeys = 64;

    // The outdated write of the silo is rejected, its caller reads again, and the next write is replicated. That takes three or four round trips.
    private const int TurnRoundTrips = 5;

    // The losses that earn a silo its first turn, and a further one after it has used a turn. Each unused turn doubles the number, up to the limit.
    private const int FirstLosses = 4;
    private const int FurtherLosses = 2;
    private const int MaxLosses = 256;

    private Dictionary<StoreKey, Contest>? _contests;

    private TimeSpan TurnTime => TurnRoundTrips * conditions.Distance;

    /// <summary>Whether another silo has the turn at a key of a write. A write never waits so long that it would miss its deadline.</summary>
    public bool MustWait(BucketRequest write, Transaction transaction) => _contests is not null && write.Deadline - clock.Now > 3 * conditions.Distance
        && ListSwaps(transaction).Any(swap => Find(swap.Key) is { Queue: [var first, ..] } && first != write.Sender);

    /// <summary>Records the result of a write, and returns whether it has ended a turn.</summary>
    public bool Observe(BucketRequest write, Transaction transaction, WriteResult result)
    {
        if (conditions.Distance == TimeSpan.Zero || transaction is { Guards.IsEmpty: true, Ordered: null })
        {
            return false;
        }

        var hasEnded = false;
        foreach (var (key, expected) in ListSwaps(transaction))
        {
            if (result is { Status: WriteStatus.Applied, Succeeded: true, Ordered: null or { HasChanged: true } })
            {
                hasEnded |= Find(key)?.RecordWin(write.Sender, clock.Now) == true;
            }
            else if (result is { Status: WriteStatus.Applied } or { Ordered: not null }
                || (result.FailedGuard is { } failed && transaction.Guards.ElementAtOrDefault(failed)?.Key == key))
            {
                (Find(key) ?? TryAdd(key))?.RecordLoss(write.Sender, expected, clock.Now, TurnTime);
            }
        }

        return hasEnded;
    }

    /// <summary>Lists the keys that a write both compares and changes, each with a digest of the state that it expects.</summary>
    private static IEnumerable<(StoreKey Key, ulong Expected)> ListSwaps(Transaction transaction) =>
        from step in transaction.AllOperations
        where !step.IsRead && step.Key.Namespace != NamespaceId.System
        from expected in ListExpectations(transaction, step.Key).Take(1)
        select (step.Key, expected);

    // A write that requires a missing key waits for a deletion, and a turn would only delay that.
    private static IEnumerable<ulong> ListExpectations(Transaction transaction, StoreKey key) => transaction.Ordered is { } ordered
        ? ordered.AllSteps.SelectMany(static step => step.Requires.Concat(step.Conditions))
            .Where(each => each is { Field: ConditionField.ModifyRevision or ConditionField.Version, Number: > 0 } or { Field: ConditionField.Value }
                && each.Range.Contains(key))
            .Select(static each => (ulong)each.Number ^ Castagnoli.Append(0, each.Bytes.Span))
        : transaction.Guards.Where(guard => guard.Kind is GuardKind.RevisionIn or GuardKind.ValueEquals or GuardKind.Compare && guard.Key == key)
            .Select(static guard => guard.Kind == GuardKind.RevisionIn ? guard.Revisions[0].Value : guard.Number ^ Castagnoli.Append(0, guard.Value.Span));

    private Contest? Find(StoreKey key)
    {
        if (_contests?.GetValueOrDefault(key) is not { } contest || IsOver(contest))
        {
            return null;
        }

        contest.EndUnusedTurns(clock.Now, TurnTime);
        return contest;
    }

    private Contest? TryAdd(StoreKey key)
    {
        foreach (var (old, contest) in _contests ??= [])
        {
            if (IsOver(contest))
            {
                _contests.Remove(old);
            }
        }

        // The key is copied, because it is a slice of the whole request.
        return _contests.Count < MaxKeys ? _contests[new StoreKey(key.Namespace, key.Bytes.ToArray())] = new Contest(key.Namespace.BelongsToFiles) : null;
    }

    private bool IsOver(Contest contest) => clock.Now - contest.LastLoss > 4 * TurnTime;

    /// <param name="isOfFile">Whether the key names a file. Silos retry its writes themselves, slowly and only until their timeout.</param>
    private sealed class Contest(bool isOfFile)
    {
        private readonly Dictionary<DatacenterId, Streak> _streaks = [];
        private MonotonicTime _turnBegan;

        /// <summary>The silos that wait for a turn. The first one has it.</summary>
        public List<DatacenterId> Queue { get; } = [];

        public MonotonicTime LastLoss { get; private set; }

        public void EndUnusedTurns(MonotonicTime now, TimeSpan turnTime)
        {
            for (; Queue is [var first, ..] && now - _turnBegan >= turnTime; _turnBegan += turnTime)
            {
                _streaks[first].Needed = Math.Min(2 * _streaks[first].Needed, MaxLosses);
                Queue.RemoveAt(0);
            }
        }

        public bool RecordWin(DatacenterId silo, MonotonicTime now)
        {
            var hadTurn = Queue.IndexOf(silo) == 0;
            Queue.Remove(silo);
            _streaks.GetValueOrDefault(silo)?.Expected.Clear();
            if (hadTurn)
            {
                (_streaks[silo].Needed, _turnBegan) = (FurtherLosses, now);
            }

            return hadTurn;
        }

        public void RecordLoss(DatacenterId silo, ulong expected, MonotonicTime now, TimeSpan turnTime)
        {
            var streak = _streaks.GetValueOrDefault(silo) ?? (_streaks[silo] = new Streak { Needed = isOfFile ? FurtherLosses : FirstLosses });

            // A caller that does not return within the time of a turn could not use one. The turns of other silos have held it back, so they do not count.
            if (!isOfFile && now - streak.LastLoss > turnTime && now - _turnBegan > turnTime)
            {
                streak.Expected.Clear();
            }

            streak.LastLoss = LastLoss = now;
            if (!Queue.Contains(silo) && streak.Expected.Add(expected) && streak.Expected.Count >= streak.Needed)
            {
                _turnBegan = Queue.Count == 0 ? now : _turnBegan;
                streak.Expected.Clear();
                Queue.Add(silo);
            }
        }
    }

    /// <summary>The consecutive losses of one silo.</summary>
    private sealed class Streak
    {
        public HashSet<ulong> Expected { get; } = [];

        public MonotonicTime LastLoss { get; set; }

        public int Needed { get; set; }
    }
}
