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
    public bool MustWait(WriteRequest write) => _contests is not null && write.Deadline - clock.Now > 3 * conditions.Distance
        && ListSwappedKeys(write.Transaction).Any(key => Find(key) is { Queue: [var first, ..] } && first != write.Sender);

    /// <summary>Records the result of a write, and returns whether it has ended a turn.</summary>
    public bool Observe(WriteRequest write, WriteResult result)
    {
        if (conditions.Distance == TimeSpan.Zero || write.Transaction.Guards.IsEmpty)
        {
            return false;
        }

        var hasEnded = false;
        foreach (var key in ListSwappedKeys(write.Transaction))
        {
            if (result is { Status: WriteStatus.Applied, Succeeded: true })
            {
                hasEnded |= Find(key)?.RecordWin(write.Sender, clock.Now) == true;
            }
            else if (result.FailedGuard is { } failed && write.Transaction.Guards.ElementAtOrDefault(failed)?.Key == key)
            {
                (Find(key) ?? TryAdd(key))?.RecordLoss(write.Sender, clock.Now);
            }
        }

        return hasEnded;
    }

    private static IEnumerable<StoreKey> ListSwappedKeys(Transaction transaction) =>
        from guard in transaction.Guards
        where guard.Kind is GuardKind.RevisionIn or GuardKind.ValueEquals or GuardKind.Compare && guard.Key.Namespace != NamespaceId.System
            && transaction.Operations.Any(step => !step.IsRead && step.Key == guard.Key)
        select guard.Key;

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
