using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Tracks the keep-alives of lock holders and waiters, so that the leader can delete the queue entries of silent owners.</summary>
/// <remarks>
/// <para>A linearizable read of a queue entry is a keep-alive of its owner. A waiter's read is held for a moment and then answered with the advice to ask
/// again. Only a read that arrives while its entry holds the lock earns the full time to live, so a waiter that has died never gets it.</para>
/// <para>A holder counts its time from before its request, and a leader from its answer. A new leader continues from a checkpoint
/// (<see cref="LockCheckpoints"/>), or else counts from when it may serve, which is later than every answer of the previous leader (invariant
/// "lease safety"). So no lock ends while its holder may rely on it, provided that their clocks run at the same rate.</para>
/// </remarks>
internal sealed class LockKeeper(
    LeaderTenure tenure, AppliedState applied, ReplicaClock clock, ProposalQueue proposals, Responder responder, TimeSpan tickInterval)
{
    // How long a wait queue entry survives after its owner's last poll. Owners poll twice a second.
    private static readonly TimeSpan WaiterTimeout = TimeSpan.FromSeconds(5);

    // How long a waiter's poll is held. It is shorter than the silence that a caller interprets as a lost leader.
    private static readonly TimeSpan MaxAnswerDelay = TimeSpan.FromMilliseconds(500);

    // How long a waiter may be silent before it gets a checkpoint, and the shortest time between two checkpoints of a queue entry.
    private static readonly TimeSpan CheckpointDelay = TimeSpan.FromSeconds(1);

    // Valid only for the current tenure.
    private readonly RecordDeadlines _deadlines = new();
    private readonly LockCheckpoints _checkpoints = new();
    private readonly List<(ulong Token, ReadRequest Request, MonotonicTime Since)> _heldPolls = [];
    private bool _hasQueueMoved;

    public int HeldPollCount => _heldPolls.Count;

    private BucketState State => applied.State;

    /// <summary>Takes over the queue entries from the previous leader.</summary>
    public void OnTenureBegan()
    {
        _deadlines.Clear();
        _checkpoints.BeginTerm();
        var cursor = State.LockCount > 0 ? LockRecords.Begin(State.Records) : default;
        while (State.LockCount > 0 && LockRecords.TryNext(ref cursor, out var record))
        {
            Inherit(record);
        }
    }

    public void OnTenureEnded() => _deadlines.Clear();

    /// <summary>Notes a change of a checkpoint. Every replica does this, because it may become the leader.</summary>
    public void ObserveCheckpoint(in ChangeEvent change) => _checkpoints.Observe(change, clock.Now);

    /// <summary>Notes a change of a queue entry during a tenure.</summary>
    public void ObserveEntry(in ChangeEvent change)
    {
        if (change.Kind == ChangeKind.Put)
        {
            // A later version only has the time at which the entry became a holder. It is no sign of life of its owner.
            _ = change.Record.Version == 1 && Extend(change.Record);
            return;
        }

        var key = new StoreKey(change.Record.Namespace, change.Record.Key);
        _deadlines.Remove(key);
        _checkpoints.Remove(key);
        _hasQueueMoved = true;
    }

    /// <inheritdoc cref="LockCheckpoints.ObserveSnapshot"/>
    public void OnSnapshotInstalled() => _checkpoints.ObserveSnapshot();

    /// <inheritdoc cref="LockCheckpoints.ObserveProposals"/>
    public void OnProposed(LogIndex last) => _checkpoints.ObserveProposals(last);

    /// <summary>Answers the read of a lock, or the keep-alive of one of its queue entries.</summary>
    public void AnswerRead(ulong token, ReadRequest read)
    {
        if (!tenure.Check())
        {
            responder.Refuse(token, read, Refusal.NotLeader);
        }
        else if (LockToken.OfKey(read.Key).Fence == Revision.None)
        {
            responder.ReplyWithRecord(token, State.DescribeLock(read.Key));
        }
        else if (_deadlines.IsOver(read.Key, clock.Now) || !State.Records.TryGet(read.Key, out var record))
        {
            responder.ReplyWithRecord(token, null);
        }
        else if (_checkpoints.MayExist(State.Records, read.Key, applied.Index))
        {
            // The read is accepted again once the checkpoint is deleted. The entry must not expire meanwhile.
            Extend(record);
            proposals.Add(token, read, new TransactionCommand(clock.ReadBucketTime(), default, LockCheckpoint.Clear(read.Key)));
        }
        else if (Extend(record))
        {
            responder.ReplyWithRecord(token, record.ToRecord());
        }
        else
        {
            _heldPolls.Add((token, read, clock.Now));
        }
    }

    /// <summary>Answers the polls that were held long enough or whose turn has come.</summary>
    /// <returns>All polls if this replica no longer leads, so that the caller can redirect them; otherwise none.</returns>
    public (ulong Token, ReadRequest Request, MonotonicTime Since)[] AnswerHeldPolls()
    {
        if (_heldPolls.Count == 0)
        {
            return [];
        }

        (ulong Token, ReadRequest Request, MonotonicTime Since)[] unanswered = [];
        if (tenure.Check())
        {
            _heldPolls.RemoveAll(TryAnswerPoll);
        }
        else
        {
            unanswered = [.. _heldPolls];
            _heldPolls.Clear();
        }

        _hasQueueMoved = false;
        return unanswered;
    }

    /// <summary>Proposes the checkpoints that are due. The interval grows with the tenure, so a stable leader writes few of them.</summary>
    public void ProposeCheckpoints()
    {
        // A leader of an earlier release would answer keep-alives without deleting the checkpoint.
        if (State.LockCount == 0 || State.FeatureLevel < FeatureLevels.Restore || !tenure.Check())
        {
            return;
        }

        var interval = clock.Now - tenure.Since;
        if (_checkpoints.TakeDue(clock.Now, clock.Now + (interval > CheckpointDelay ? interval : CheckpointDelay)) is not { } due)
        {
            return;
        }

        foreach (var key in due)
        {
            proposals.AddOwn(LockCheckpoint.Write(key, _deadlines.EndOf(key)!.Value - clock.Now));
        }
    }

    /// <summary>Returns the transaction that deletes the expired queue entries, or null if there are none.</summary>
    public Transaction? FindExpired()
    {
        // A lock that a prepared transaction depends on expires only after that transaction commits or aborts.
        var expired = tenure.Check() ? _deadlines.FindOver(clock.Now, StoreLimits.MaxOperations) : null;
        expired?.RemoveAll(key => State.IsBlocked(Transaction.Of(Operation.Delete(key))));
        return expired is { Count: > 0 } ? new Transaction([], [.. expired.Select(Operation.Delete)]) : null;
    }

    /// <summary>Takes over one queue entry. Its checkpoint is due at once, because this tenure may be short too.</summary>
    private void Inherit(PackedRecord record)
    {
        var key = new StoreKey(record.Namespace, record.Key);
        if (_checkpoints.FindDeadline(State.Records, key, clock.Now) is { } deadline)
        {
            _deadlines.Extend(key, deadline);
        }
        else
        {
            Extend(record);
        }

        _checkpoints.Schedule(key, clock.Now);
    }

    /// <summary>Counts the time of a queue entry from now, and returns whether it holds the lock.</summary>
    private bool Extend(PackedRecord record)
    {
        var key = new StoreKey(record.Namespace, record.Key);
        var isHeld = State.HoldsLock(key);
        var timeToLive = LockState.TimeToLiveOf(record.Value.Span);
        _deadlines.Extend(key, clock.Now + (isHeld || timeToLive < WaiterTimeout ? timeToLive : WaiterTimeout));
        _checkpoints.Schedule(key, clock.Now + (isHeld ? timeToLive / 2 : CheckpointDelay));
        return isHeld;
    }

    private bool TryAnswerPoll((ulong Token, ReadRequest Request, MonotonicTime Since) poll)
    {
        var key = poll.Request.Key;
        var isDue = clock.Now - poll.Since >= MaxAnswerDelay || clock.Now + (2 * tickInterval) >= poll.Request.Deadline
            || (_hasQueueMoved && (!State.Records.TryGet(key, out _) || State.HoldsLock(key)));
        if (isDue)
        {
            // Even a waiter whose turn has come must ask again: its caller may have gone since this read arrived.
            responder.ReplyWithRecord(poll.Token, State.Records.TryGet(key, out var record) ? record.ToRecord() : null, TimeSpan.Zero);
        }

        return isDue;
    }
}
