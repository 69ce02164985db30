using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>This bucket's parts of cross-bucket transactions, and the requests that wait for keys that those parts have locked.</content>
/// <remarks>
/// A waiting request holds no locks in this bucket. Only writes, outcome queries, reads, and the votes of transactions that visit buckets in ascending order
/// wait, so there is no deadlock. A later request queues behind earlier ones for the same keys, so there is no starvation.
/// </remarks>
public sealed partial class BucketReplica
{
    // How long the sender has to resolve a part while other requests wait for its keys, the interval between attempts to resolve it, and the maximum number of
    // concurrent attempts.
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan SettleRetryDelay = TimeSpan.FromMilliseconds(400);
    private const int MaxSettlements = 32;

    // How long a new leader waits for prepare requests before it votes no on an unknown part. Without this delay, a transaction that wakes buckets would fail,
    // and would fail again once they slept.
    private static readonly TimeSpan ArrivalTime = TimeSpan.FromMilliseconds(500);

    // The blocked requests, in arrival order.
    private readonly List<(ulong Token, BucketRequest Request)> _blocked = [];

    // The keys that the blocked writes and prepare requests need.
    private readonly KeyLocks _wanted = new();

    // Parts that are proposed but not yet applied, by token. They take their locks when they are applied.
    private readonly Dictionary<ulong, Transaction> _preparing = [];
    private readonly KeyLocks _preparingLocks = new();
    private readonly Dictionary<PartId, (MonotonicTime At, bool IsLate)> _settledAt = [];
    private bool _areLocksGone;
    private bool _awaitsArrivals;

    /// <summary>
    /// Returns the part that has held its locks longest. Returns null if there is none, or if this replica knows no leader or has not applied its log.
    /// </summary>
    public TransactionPart? FindOldestPart() =>
        _state.PreparedParts.Count == 0 || IsCatchingUp || _core.Leader == ReplicaId.None
            ? null
            : _state.PreparedParts.MinBy(static prepared => (prepared.SettleAt, prepared.Part.Id.Attempt))!.Part;

    private bool IsBlockedRetryDue => _areLocksGone && _blocked.Count > 0;

    private void AcceptPart(ulong token, PartRequest request)
    {
        if (request.Command is PrepareCommand { Part: var part })
        {
            AcceptPrepare(token, request, part);
        }
        else if (request.Command is ResolveCommand { Finished.IsEmpty: true } query && _state.FindVote(query.Id) is { } known
            && (known.Status != VoteStatus.Yes || query.Verdict is PartVerdict.Settle or PartVerdict.Ask))
        {
            // A vote in the log is permanent, so any replica may report it.
            ReplyWithVote(token, known);
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Settle } late
            && _blocked.Exists(waiter => waiter.Request is PartRequest { Command: PrepareCommand prepare } && prepare.Part.Id == late.Id))
        {
            // The prepare request is queued here, so its sender is still active.
            ReplyWithVote(token, new Vote(VoteStatus.None, new WriteResult(WriteStatus.LockHeld, Revision.None)));
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Settle } && LevelOfProposals >= FeatureLevels.Coordination && MayStillArrive())
        {
            _awaitsArrivals = true;
            Block(token, request);
        }
        else if (request.Command is ResolveCommand resolve && LevelOfProposals >= FeatureLevels.Coordination)
        {
            // Never rejected for lack of space, because the yes vote reserved it.
            Enqueue(token, request, new ResolveCommand(ReadBucketTime(), resolve.Id, resolve.Verdict, resolve.Finished));
        }
        else
        {
            ReplyWithVote(token, new Vote(VoteStatus.None, new WriteResult(WriteStatus.NotUpgraded, Revision.None)));
        }
    }

    private void AcceptPrepare(ulong token, PartRequest request, TransactionPart part)
    {
        if (_state.FindVote(part.Id, part) is { } known)
        {
            ReplyWithVote(token, known, request);
        }
        else if (FindPartObstacle(request, part) is { } obstacle)
        {
            ReplyWithVote(token, new Vote(VoteStatus.None, new WriteResult(obstacle, Revision.None) { RetryAfter = _options.ThrottleDelay }));
        }
        else if (!IsKeyTaken(part.Transaction))
        {
            _preparing[token] = part.Transaction;
            _preparingLocks.Add(part.Transaction);
            Enqueue(token, request, new PrepareCommand(ReadBucketTime(), part));
        }
        else if (request.Waits)
        {
            Block(token, request);
        }
        else
        {
            // A no vote is binding only once it is in the log. A delayed attempt then finds it there.
            Enqueue(token, request, new ResolveCommand(ReadBucketTime(), part.Id, PartVerdict.Settle));
        }
    }

    /// <summary>Returns the reason the bucket cannot vote on a part, or null if it can.</summary>
    private WriteStatus? FindPartObstacle(PartRequest request, TransactionPart part) =>
        // A retry of a request that has committed, or may commit, must learn that outcome instead of failing on the quota.
        FindPartObstacle(part.Transaction) ?? (ExceedsQuota(request, part.Transaction) && !_state.Knows(part) ? WriteStatus.QuotaExceeded : null);

    private WriteStatus? FindPartObstacle(Transaction transaction) =>
        RefusesWritesWith is { } status && (RefusesDeletes || (status == WriteStatus.MemoryFull ? MakesLarger(transaction) : !OnlyDeletes(transaction)))
            ? IsBeingRelieved() ? WriteStatus.Throttled : status

        // Check the store-wide floor, not just this bucket's level, because the other participants must also support the protocol.
        : LevelOfProposals < LevelOf(transaction) ? WriteStatus.NotUpgraded
        : _state.HasTooLargeRange(transaction) ? WriteStatus.RangeTooLarge
        : null;

    /// <summary>Whether a key is locked, or an earlier request is waiting for it.</summary>
    private bool IsKeyTaken(Transaction transaction) => _state.IsBlocked(transaction) || _preparingLocks.Blocks(transaction) || _wanted.Blocks(transaction);

    private void Block(ulong token, BucketRequest request)
    {
        if (_core.Role != RaftRole.Leader)
        {
            Refuse(token, request, Refusal.NotLeader);
            return;
        }

        _blocked.Add((token, request));
        if (request is WriteRequest or PartRequest { Command: PrepareCommand })
        {
            _wanted.Add(request is WriteRequest write ? write.Transaction : ((PrepareCommand)((PartRequest)request).Command).Part.Transaction);
        }
    }

    /// <summary>Retries the blocked requests in arrival order after locks were released.</summary>
    private void RetryBlocked()
    {
        if (!IsBlockedRetryDue)
        {
            return;
        }

        _areLocksGone = false;
        var waiting = _blocked.ToArray();
        ClearBlocked();
        foreach (var (token, request) in waiting)
        {
            Accept(token, request);
        }
    }

    private void RefuseBlocked()
    {
        var waiting = _blocked.ToArray();
        ClearBlocked();
        foreach (var (token, request) in waiting)
        {
            Refuse(token, request, Refusal.NotLeader);
        }
    }

    private bool MayStillArrive() => !LeadsLocks() || _time.Now - _leadsSince < ArrivalTime;

    private void ExpireBlocked()
    {
        if (_awaitsArrivals && !MayStillArrive())
        {
            _awaitsArrivals = false;
            _areLocksGone = true;
        }

        var isAnyOver = false;
        foreach (var (token, request) in _blocked)
        {
            if (_time.Now >= request.Deadline)
            {
                isAnyOver = true;
                Refuse(token, request, Refusal.Throttled);
            }
        }

        if (isAnyOver)
        {
            var rest = _blocked.FindAll(waiter => _time.Now < waiter.Request.Deadline);
            ClearBlocked();
            rest.ForEach(waiter => Block(waiter.Token, waiter.Request));
            _areLocksGone = true;
        }
    }

    private void ClearBlocked()
    {
        _blocked.Clear();
        _wanted.Clear();
    }

    /// <summary>Releases the provisional locks of parts whose prepare request has been answered, so that blocked requests are retried.</summary>
    private void ObserveVotes()
    {
        if (_preparing.Count == 0)
        {
            return;
        }

        foreach (var reply in Effects.Replies)
        {
            if (reply.Vote is not null && _preparing.Remove(reply.Token, out var transaction))
            {
                _preparingLocks.Remove(transaction);
                _areLocksGone = true;
            }
        }
    }

    /// <summary>Starts resolving parts that their sender has not resolved in time.</summary>
    private void SettleParts()
    {
        if (_state.PartCount == 0 || !LeadsLocks())
        {
            return;
        }

        foreach (var (id, last) in _settledAt)
        {
            if (_time.Now - last.At >= SettleRetryDelay)
            {
                _settledAt.Remove(id);
            }
        }

        var now = ReadBucketTime();
        foreach (var prepared in _state.PreparedParts)
        {
            var isLate = prepared.SettleAt <= now;
            if (isLate || (_blocked.Count > 0 && now - (prepared.SettleAt + -prepared.Part.Patience) >= SettleTimeout))
            {
                Settle(new PartSettlement(prepared.Part.Id, prepared.Part.Others, isCommitted: false, isLate));
            }
        }

        foreach (var (id, others) in _state.FindUnfinishedParts())
        {
            Settle(new PartSettlement(id, others, isCommitted: true, isLate: true));
        }
    }

    private void Settle(PartSettlement settlement)
    {
        // The earlier query could not force a vote. Once the sender's time is up, query again immediately.
        if (settlement.IsLate && _settledAt.TryGetValue(settlement.Id, out var last) && !last.IsLate)
        {
            _settledAt.Remove(settlement.Id);
        }

        if (_settledAt.Count < MaxSettlements && _settledAt.TryAdd(settlement.Id, (_time.Now, settlement.IsLate)))
        {
            Effects.Settlements.Add(settlement);
        }
    }

    private void ReplyWithVote(ulong token, Vote vote, BucketRequest? request = null)
    {
        var isYes = vote.Status is VoteStatus.Yes or VoteStatus.Committed;
        var reply = new BucketReply(token)
        {
            Vote = isYes ? new Vote(vote.Status, vote.Result with { DurableCopies = _core.CountDurableCopies(_applied) }, vote.Time) : vote
        };
        if (isYes && request is PartRequest { Command: PrepareCommand })
        {
            Acknowledge(request, reply);
        }
        else
        {
            Effects.Replies.Add(reply);
        }
    }
}
