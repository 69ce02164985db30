using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Parts of transactions over several buckets, and requests that wait for keys that such parts have locked.</content>
/// <remarks>Who waits holds nothing: writes, questions for outcomes, reads, and the votes of transactions that go from bucket to bucket in ascending order. So nobody waits in a circle; and whoever comes later waits
/// behind who wants the same, so that everybody has their turn.</remarks>
public sealed partial class BucketReplica
{
    // How long a part is left to its sender while others wait for its keys, how often its conclusion is tried, and how many are tried at a time.
    private static readonly TimeSpan SettlePatience = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan SettleRetryDelay = TimeSpan.FromMilliseconds(400);
    private const int MaxSettlements = 32;

    // How long a new leader gives senders to find it, before it votes no on what it has not seen: else whatever wakes buckets would fail, and again once they sleep.
    private static readonly TimeSpan ArrivalTime = TimeSpan.FromMilliseconds(500);

    // In the order in which they came.
    private readonly List<(ulong Token, BucketRequest Request)> _blocked = [];

    // What those of them want that change something.
    private readonly KeyLocks _wanted = new();

    // Parts that are proposed, by token: once applied they have their locks.
    private readonly Dictionary<ulong, Transaction> _preparing = [];
    private readonly KeyLocks _preparingLocks = new();
    private readonly Dictionary<PartId, (MonotonicTime At, bool IsLate)> _settledAt = [];
    private bool _areLocksGone;
    private bool _awaitsArrivals;

    /// <summary>The part that has locked its keys for longest; null where there is none, or this replica cannot tell because it knows no leader or has not applied its log.</summary>
    public TransactionPart? FindOldestPart() =>
        _state.PreparedParts.Count == 0 || IsCatchingUp || _core.Leader == ReplicaId.None ? null : _state.PreparedParts.MinBy(static prepared => (prepared.SettleAt, prepared.Part.Id.Attempt))!.Part;

    private bool IsBlockedRetryDue => _areLocksGone && _blocked.Count > 0;

    private void AcceptPart(ulong token, PartRequest request)
    {
        if (request.Command is PrepareCommand { Part: var part })
        {
            AcceptPrepare(token, request, part);
        }
        else if (request.Command is ResolveCommand { Finished.IsEmpty: true } question && _state.FindVote(question.Id) is { } known && (known.Status != VoteStatus.Yes || question.Verdict is PartVerdict.Settle or PartVerdict.Ask))
        {
            // What a bucket has voted stands in its log for good, whoever says it.
            Tell(token, known);
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Settle } late && _blocked.Exists(waiter => waiter.Request is PartRequest { Command: PrepareCommand prepare } && prepare.Part.Id == late.Id))
        {
            // It waits for its turn here: its sender is at work.
            Tell(token, new Vote(VoteStatus.None, new WriteResult(WriteStatus.LockHeld, Revision.None)));
        }
        else if (request.Command is ResolveCommand { Verdict: PartVerdict.Settle } && LevelOfProposals >= FeatureLevels.Coordination && MayStillArrive())
        {
            _awaitsArrivals = true;
            Block(token, request);
        }
        else if (request.Command is ResolveCommand resolve && LevelOfProposals >= FeatureLevels.Coordination)
        {
            // Never refused for want of room: a yes has promised it.
            Enqueue(token, request, new ResolveCommand(ReadBucketTime(), resolve.Id, resolve.Verdict, resolve.Finished));
        }
        else
        {
            Tell(token, new Vote(VoteStatus.None, new WriteResult(WriteStatus.NotUpgraded, Revision.None)));
        }
    }

    private void AcceptPrepare(ulong token, PartRequest request, TransactionPart part)
    {
        if (_state.FindVote(part.Id, part) is { } known)
        {
            Tell(token, known, request);
        }
        else if (FindPartObstacle(request, part) is { } obstacle)
        {
            Tell(token, new Vote(VoteStatus.None, new WriteResult(obstacle, Revision.None) { RetryAfter = _options.ThrottleDelay }));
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
            // The no stands in the log, or nobody may conclude anything from it. A copy that is on its way finds it.
            Enqueue(token, request, new ResolveCommand(ReadBucketTime(), part.Id, PartVerdict.Settle));
        }
    }

    /// <summary>Why the bucket does not vote on a part; null where it does.</summary>
    private WriteStatus? FindPartObstacle(PartRequest request, TransactionPart part) =>
        // Another attempt of a request that was performed, or may be, must find that out.
        FindPartObstacle(part.Transaction) ?? (ExceedsQuota(request, part.Transaction) && !_state.Knows(part) ? WriteStatus.QuotaExceeded : null);

    private WriteStatus? FindPartObstacle(Transaction transaction) =>
        RefusesWritesWith is { } status && (RefusesDeletes || (status == WriteStatus.MemoryFull ? MakesLarger(transaction) : !OnlyDeletes(transaction))) ? IsBeingRelieved() ? WriteStatus.Throttled : status

        // The floor and not the level of this bucket: the others must be able to answer, too.
        : FeatureFloor < FeatureLevels.Coordination && _state.FeatureLevel < FeatureLevels.Coordination ? WriteStatus.NotUpgraded
        : _state.HasTooLargeRange(transaction) ? WriteStatus.RangeTooLarge
        : null;

    /// <summary>Whether a key is locked, or others that came before wait for it.</summary>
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

    /// <summary>Tries those again who wait for locks, in their order, after some have gone.</summary>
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

    /// <summary>Takes in that parts were voted on or concluded: those who wait for their keys may go on.</summary>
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

    /// <summary>Has parts concluded whose sender does not do it.</summary>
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
            if (isLate || (_blocked.Count > 0 && now - (prepared.SettleAt + -prepared.Part.Patience) >= SettlePatience))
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
        // An earlier question could force no vote. Once the time of the sender is over it is asked again at once.
        if (settlement.IsLate && _settledAt.TryGetValue(settlement.Id, out var last) && !last.IsLate)
        {
            _settledAt.Remove(settlement.Id);
        }

        if (_settledAt.Count < MaxSettlements && _settledAt.TryAdd(settlement.Id, (_time.Now, settlement.IsLate)))
        {
            Effects.Settlements.Add(settlement);
        }
    }

    private void Tell(ulong token, Vote vote, BucketRequest? request = null)
    {
        var isYes = vote.Status is VoteStatus.Yes or VoteStatus.Committed;
        var reply = new BucketReply(token) { Vote = isYes ? new Vote(vote.Status, vote.Result with { DurableCopies = _core.CountDurableCopies(_applied) }, vote.Time) : vote };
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
