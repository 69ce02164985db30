using OrleansStore.Buckets.Replicas.LocalState;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Lets distant silos take turns at a key that their callers read, change and conditionally write back.</summary>
/// <remarks>
/// A caller beside the leader would otherwise always write before the read of a distant one has become a write. A silo gets a turn when it loses again after
/// another write has won, so a single failed condition delays nothing. Turns only delay requests, and a new leader starts without them.
/// </remarks>
internal sealed class KeyTurns(ReplicaClock clock, ReplicaConditions conditions)
{
    private const int MaxKeys = 64;

    // The outdated write of the silo is rejected, its caller reads again, and the next write is replicated. That takes three or four round trips.
    private const int TurnRoundTrips = 5;

    private Dictionary<StoreKey, Contest>? _contests;

    private TimeSpan TurnTime => TurnRoundTrips * conditions.Distance;

    /// <summary>Whether another silo has the turn at a key of a write. A write never waits so long that it would miss its deadline.</summary>
    public bool MustWait(BucketRequest write, Transaction transaction) => _contests is not null && write.Deadline - clock.Now > 3 * conditions.Distance
        && ListSwappedKeys(transaction).Any(key => Find(key) is { Queue: [var first, ..] } && first != write.Sender);

    /// <summary>Records the result of a write, and returns whether it has ended a turn.</summary>
    public bool Observe(BucketRequest write, Transaction transaction, WriteResult result)
    {
        if (conditions.Distance == TimeSpan.Zero || transaction is { Guards.IsEmpty: true, Ordered: null })
        {
            return false;
        }

        var hasEnded = false;
        foreach (var key in ListSwappedKeys(transaction))
        {
            if (result is { Status: WriteStatus.Applied, Succeeded: true, Ordered: null or { HasChanged: true } })
            {
                hasEnded |= Find(key)?.RecordWin(write.Sender, clock.Now) == true;
            }
            else if (result is { Status: WriteStatus.Applied } or { Ordered: not null }
                || (result.FailedGuard is { } failed && transaction.Guards.ElementAtOrDefault(failed)?.Key == key))
            {
                (Find(key) ?? TryAdd(key))?.RecordLoss(write.Sender, clock.Now);
            }
        }

        return hasEnded;
    }

    private static IEnumerable<StoreKey> ListSwappedKeys(Transaction transaction) => transaction.AllOperations
        .Where(step => !step.IsRead && step.Key.Namespace != NamespaceId.System && IsCompared(transaction, step.Key)).Select(static step => step.Key);

    // A write that requires a missing key waits for a deletion, and a turn would only delay that.
    private static bool IsCompared(Transaction transaction, StoreKey key) => transaction.Ordered is { } ordered
        ? ordered.AllSteps.SelectMany(static step => step.Requires.Concat(step.Conditions)).Any(condition =>
            condition is { Field: ConditionField.ModifyRevision or ConditionField.Version, Number: > 0 } or { Field: ConditionField.Value }
            && condition.Range.Contains(key))
        : transaction.Guards.Any(guard => guard.Kind is GuardKind.RevisionIn or GuardKind.ValueEquals or GuardKind.Compare && guard.Key == key);

    private Contest? Find(StoreKey key)
    {
        if (_contests?.GetValueOrDefault(key) is not { } contest || IsOver(contest))
        {
            return null;
        }

        while (contest.Queue.Count > 0 && clock.Now - contest.TurnBegan >= TurnTime)
        {
            contest.Queue.RemoveAt(0);
            contest.TurnBegan += TurnTime;
        }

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
        return _contests.Count < MaxKeys ? _contests[new StoreKey(key.Namespace, key.Bytes.ToArray())] = new Contest() : null;
    }

    private bool IsOver(Contest contest) => clock.Now - contest.LastLoss > 4 * TurnTime;

    private sealed class Contest
    {
        private readonly Dictionary<DatacenterId, long> _rivalWinsSinceLoss = [];

        /// <summary>The silos that wait for a turn. The first one has it.</summary>
        public List<DatacenterId> Queue { get; } = [];

        public MonotonicTime TurnBegan { get; set; }

        public MonotonicTime LastLoss { get; private set; }

        public bool RecordWin(DatacenterId silo, MonotonicTime now)
        {
            foreach (var loser in _rivalWinsSinceLoss.Keys.ToList())
            {
                _rivalWinsSinceLoss[loser] = loser == silo ? 0 : _rivalWinsSinceLoss[loser] + 1;
            }

            var hadTurn = Queue.IndexOf(silo) == 0;
            Queue.Remove(silo);
            TurnBegan = hadTurn ? now : TurnBegan;
            return hadTurn;
        }

        public void RecordLoss(DatacenterId silo, MonotonicTime now)
        {
            if (_rivalWinsSinceLoss.GetValueOrDefault(silo) > 0 && !Queue.Contains(silo))
            {
                TurnBegan = Queue.Count == 0 ? now : TurnBegan;
                Queue.Add(silo);
            }

            (_rivalWinsSinceLoss[silo], LastLoss) = (0, now);
        }
    }
}
