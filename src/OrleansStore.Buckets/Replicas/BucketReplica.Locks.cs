using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Locks: the leader deletes queue entries whose owners send no keep-alives.</content>
/// <remarks>
/// <para>A linearizable read of a queue entry is a keep-alive of its owner. A waiter's read is kept for a moment and then answered with the advice to ask
/// again. Only a read that arrives while its entry holds the lock earns the full time to live, so a waiter that has died never gets it.</para>
/// <para>A holder counts its time from before its request, and a leader from its answer. A new leader continues from a checkpoint
/// (<see cref="LockCheckpoints"/>), or else counts from when it may serve, which is later than every answer of the previous leader (invariant
/// "lease safety"). So no lock ends while its holder may rely on it, provided that their clocks run at the same rate.</para>
/// </remarks>
public sealed partial class BucketReplica
{
    // How long a wait queue entry survives after its owner's last poll. Owners poll twice a second.
    private static readonly TimeSpan WaiterTimeout = TimeSpan.FromSeconds(5);

    // How long a waiter's poll is held. It is shorter than the silence that a caller interprets as a lost leader.
    private static readonly TimeSpan MaxAnswerDelay = TimeSpan.FromMilliseconds(500);

    // How long a waiter may be silent before it gets a checkpoint, and the shortest time between two checkpoints of a queue entry.
    private static readonly TimeSpan CheckpointDelay = TimeSpan.FromSeconds(1);

    // Locks that come and go quickly need not change the stored due time each time.
    private static readonly TimeSpan DueTimeDelay = TimeSpan.FromSeconds(1);

    // A bucket with locks, leases, outbox messages or blocks of files is always due, because only an awake leader can look after them.
    private static readonly WallTime AlwaysDue = new(1);

    private readonly RecordDeadlines _lockDeadlines = new();
    private readonly LockCheckpoints _lockCheckpoints = new();

    // The held polls of lock waiters.
    private readonly List<(ulong Token, ReadRequest Request, MonotonicTime Since)> _lockWaiters = [];

    // The term for which _lockDeadlines and _leaseDeadlines are valid, or None if this replica may not serve.
    private Term _lockTerm;

    // When that term began here.
    private MonotonicTime _leadsSince;
    private MonotonicTime? _neededLeaderAt;
    private bool _hasQueueMoved;

    // The delay ends when the replica sleeps. Otherwise it would be woken at once, replay the old locks in its log, and never stay asleep.
    private bool IsAlwaysDue =>
        _state.NeedsLeader || (_core.Hibernation != HibernationPhase.Asleep && _neededLeaderAt is { } seen && _time.Now - seen < DueTimeDelay);

    /// <summary>Whether this replica decides which locks and leases end. A new leader takes their deadlines over in the first call.</summary>
    private bool LeadsLocks()
    {
        if (_core.Role != RaftRole.Leader || _appliedTerm != _core.Term)
        {
            if (_lockTerm != Term.None)
            {
                _lockTerm = Term.None;
                _lockDeadlines.Clear();
                _leaseDeadlines.Clear();
            }
        }
        else if (_lockTerm != _core.Term)
        {
            (_lockTerm, _leadsSince) = (_core.Term, _time.Now);
            _lockDeadlines.Clear();
            _lockCheckpoints.BeginTerm();
            var cursor = _state.LockCount > 0 ? LockRecords.Begin(_state.Records) : default;
            while (_state.LockCount > 0 && LockRecords.TryNext(ref cursor, out var record))
            {
                InheritLock(record);
            }

            InheritLeases();
        }

        return _lockTerm != Term.None;
    }

    /// <summary>Takes over a queue entry from the previous leader. Its checkpoint is due at once, because this term may be short too.</summary>
    private void InheritLock(PackedRecord record)
    {
        var place = new StoreKey(record.Namespace, record.Key);
        if (_lockCheckpoints.FindDeadline(_state.Records, place, _time.Now) is { } deadline)
        {
            _lockDeadlines.Extend(place, deadline);
        }
        else
        {
            ExtendLock(record);
        }

        _lockCheckpoints.Schedule(place, _time.Now);
    }

    /// <summary>Counts the time of a queue entry from now, and returns whether it holds the lock.</summary>
    private bool ExtendLock(PackedRecord record)
    {
        var place = new StoreKey(record.Namespace, record.Key);
        var isHeld = _state.HoldsLock(place);
        var timeToLive = LockState.TimeToLiveOf(record.Value.Span);
        _lockDeadlines.Extend(place, _time.Now + (isHeld || timeToLive < WaiterTimeout ? timeToLive : WaiterTimeout));
        _lockCheckpoints.Schedule(place, _time.Now + (isHeld ? timeToLive / 2 : CheckpointDelay));
        return isHeld;
    }

    /// <summary>Proposes the checkpoints that are due. The interval grows with the term, so a stable leader writes few of them.</summary>
    private void WriteLockCheckpoints()
    {
        // A leader of an earlier release would answer keep-alives without deleting the checkpoint.
        if (_state.LockCount == 0 || _state.FeatureLevel < FeatureLevels.Restore || RefusesWritesWith is not null || !LeadsLocks())
        {
            return;
        }

        var interval = _time.Now - _leadsSince;
        if (_lockCheckpoints.TakeDue(_time.Now, _time.Now + (interval > CheckpointDelay ? interval : CheckpointDelay)) is not { } due)
        {
            return;
        }

        foreach (var place in due)
        {
            var checkpoint = LockCheckpoint.Write(place, _lockDeadlines.EndOf(place)!.Value - _time.Now);
            _unproposed.Add((new PendingProposal(0, null, Term.None), CommandCodec.Encode(new TransactionCommand(ReadBucketTime(), default, checkpoint))));
        }
    }

    /// <summary>Updates the leader's deadlines and deliveries from the changes of a command.</summary>
    private void ObserveChanges(ReadOnlySpan<ChangeEvent> events)
    {
        // Skip this while replaying an old log. Locks that ended long ago would otherwise wake the bucket again and again.
        if (_state.NeedsLeader && (_time.Wall - _state.AppliedTime).Duration() < DueTimeDelay)
        {
            _neededLeaderAt = _time.Now;
        }

        foreach (ref readonly var change in events)
        {
            _lockCheckpoints.Observe(change, _time.Now);
            if (change.Record.Namespace == NamespaceId.Contents && _core.Role == RaftRole.Leader)
            {
                Effects.ContentChanges.Add(change);
            }
        }

        if (_lockTerm == Term.None)
        {
            return;
        }

        foreach (ref readonly var change in events)
        {
            if (!change.Record.IsLockEntry)
            {
                ObserveLease(change);
                ObserveOutboxChange(change);
                continue;
            }

            if (change.Kind == ChangeKind.Put)
            {
                ExtendLock(change.Record);
            }
            else
            {
                var place = new StoreKey(change.Record.Namespace, change.Record.Key);
                _lockDeadlines.Remove(place);
                _lockCheckpoints.Remove(place);
                _hasQueueMoved = true;
            }
        }
    }

    private void AnswerLockRead(ulong token, ReadRequest read)
    {
        if (!LeadsLocks())
        {
            Refuse(token, read, Refusal.NotLeader);
        }
        else if (LockToken.OfKey(read.Key).Fence == Revision.None)
        {
            Reply(token, _state.DescribeLock(read.Key));
        }
        else if (_lockDeadlines.IsOver(read.Key, _time.Now) || !_state.Records.TryGet(read.Key, out var record))
        {
            Reply(token, null);
        }
        else if (_lockCheckpoints.MayExist(_state.Records, read.Key, _applied))
        {
            // The read is accepted again once the checkpoint is deleted. The entry must not expire meanwhile.
            ExtendLock(record);
            Enqueue(token, read, new TransactionCommand(ReadBucketTime(), default, LockCheckpoint.Clear(read.Key)));
        }
        else if (ExtendLock(record))
        {
            Reply(token, record.ToRecord());
        }
        else
        {
            _lockWaiters.Add((token, read, _time.Now));
        }
    }

    /// <summary>Answers the reads of waiters that were kept long enough or whose turn has come. A former leader redirects all of them.</summary>
    private void AnswerLockWaiters()
    {
        if (_lockWaiters.Count == 0)
        {
            return;
        }

        if (LeadsLocks())
        {
            _lockWaiters.RemoveAll(TryAnswerWaiter);
        }
        else
        {
            var waiters = _lockWaiters.ToArray();
            _lockWaiters.Clear();
            foreach (var (token, request, _) in waiters)
            {
                AcceptRead(token, request);
            }
        }

        _hasQueueMoved = false;
    }

    private bool TryAnswerWaiter((ulong Token, ReadRequest Request, MonotonicTime Since) waiter)
    {
        var place = waiter.Request.Key;
        var isDue = _time.Now - waiter.Since >= MaxAnswerDelay || _time.Now + (2 * _options.Raft.TickInterval) >= waiter.Request.Deadline
            || (_hasQueueMoved && (!_state.Records.TryGet(place, out _) || _state.HoldsLock(place)));
        if (isDue)
        {
            // Even a waiter whose turn has come must ask again: its caller may have gone since this read arrived.
            Reply(waiter.Token, _state.Records.TryGet(place, out var record) ? record.ToRecord() : null, TimeSpan.Zero);
        }

        return isDue;
    }

    /// <summary>Returns the command that deletes the expired queue entries, or null if there are none.</summary>
    private TransactionCommand? EndLocks()
    {
        // A lock that a prepared part depends on expires only after that part commits or aborts.
        if (!LeadsLocks()
            || _lockDeadlines.FindOver(_time.Now, StoreLimits.MaxOperations)?.FindAll(
                place => !_state.IsBlocked(Transaction.Of(Operation.Delete(place)))) is not { Count: > 0 } over)
        {
            return null;
        }

        // Delay hibernation until no replica has a due time for these locks any more.
        _lastUsed = _time.Now;
        return new TransactionCommand(ReadBucketTime(), default, new Transaction([], [.. over.Select(Operation.Delete)]));
    }

    private void Reply(ulong token, StoreRecord? record, TimeSpan? retryAfter = null) => Effects.Replies.Add(new BucketReply(token, Read: new ReadResult(
        record is null ? ReadStatus.NotFound : ReadStatus.Found, record, _state.Revision, _applied) { RetryAfter = record is null ? null : retryAfter }));
}
