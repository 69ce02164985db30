using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Decides whether a client request is answered immediately, proposed, or queued.</content>
public sealed partial class BucketReplica
{
    // Requests that arrived while no leader was known. They wait for the election that they triggered.
    private readonly List<(ulong Token, BucketRequest Request)> _awaitingLeader = [];

    // Commands of this turn, which the next flush proposes together.
    private readonly List<(PendingProposal Proposal, ReadOnlyMemory<byte> Command)> _unproposed = [];

    // Proposals by log index.
    private readonly Dictionary<LogIndex, PendingProposal> _proposed = [];

    private int PendingRequests => _awaitingLeader.Count + _unproposed.Count + _proposed.Count + PendingReads + _blocked.Count + _unconfirmed.Count;

    /// <summary>Submits a request. Exactly one <see cref="BucketReply"/> with its token follows, unless the replica is dropped first.</summary>
    /// <param name="time">The time; read after the request arrived.</param>
    /// <param name="token">A token chosen by the caller, unique among its pending requests.</param>
    /// <param name="request">The request.</param>
    public void Submit(ReplicaTime time, ulong token, BucketRequest request)
    {
        Observe(time);
        _lastUsed = time.Now;
        _core.IsIdle = false;
        if (!_core.Config.IsMember(_core.Id) || _state.IsHollow)
        {
            // The bucket is still moving here, has moved away, or has only a witness here. Another replica must serve the request.
            Refuse(token, request, Refusal.NotLeader);
        }
        else if (request is ReadRequest { Consistency: not ReadConsistency.Linearizable } or PageRequest { Scan.Consistency: not ReadConsistency.Linearizable })
        {
            if (IsCatchingUp)
            {
                ApplyCommitted();
            }

            AnswerHere(token, request);
            LearnWhatWasMissed();
        }
        else if (time.Now >= request.Deadline)
        {
            Refuse(token, request, Refusal.Unavailable);
        }
        else if (PendingRequests >= _options.MaxPendingRequests)
        {
            Refuse(token, request, Refusal.Throttled);
        }
        else if (_core.Role == RaftRole.Leader)
        {
            Accept(token, request);
        }
        else if (_core.Config.IsLearner(_core.Id)
            || (_core.Leader != ReplicaId.None && _core.Role == RaftRole.Follower && _core.Hibernation == HibernationPhase.Awake))
        {
            // A learner starts no election, so it has none to wait for.
            Refuse(token, request, Refusal.NotLeader);
        }
        else
        {
            // A request wakes the replica. If no leader appears within an election timeout, it campaigns.
            _awaitingLeader.Add((token, request));
            _core.Wake(time.Now);
            if (CampaignsFirst)
            {
                CampaignUnlessUnderWay();
            }
        }
    }

    /// <summary>Lists the requests that are in the log and not answered yet, by their tokens.</summary>
    internal IEnumerable<(LogIndex Index, ulong Token)> ListProposals() =>
        _proposed.Where(static entry => entry.Value.Request is not null).Select(static entry => (entry.Key, entry.Value.Token));

    /// <summary>
    /// Wakes a sleeping replica that may have missed writes, so that the leader sends them. Reads do not wake a replica that has missed nothing.
    /// </summary>
    private void LearnWhatWasMissed()
    {
        if (_mayHaveMissedWrites)
        {
            _mayHaveMissedWrites = false;
            _core.Wake(_time.Now);
        }
    }

    private void Accept(ulong token, BucketRequest request)
    {
        switch (request)
        {
            case WriteRequest write:
                AcceptWrite(token, write);
                break;
            case OutcomeRequest outcome:
                if (_state.IsPending(outcome.RequestId))
                {
                    Block(token, request);
                }
                else
                {
                    Enqueue(token, request, new SettleOutcomeCommand(ReadBucketTime(), outcome.RequestId, outcome.FirstSent));
                }

                break;
            case PartRequest part:
                AcceptPart(token, part);
                break;
            default:
                AcceptRead(token, request);
                break;
        }
    }

    private void AcceptWrite(ulong token, WriteRequest request)
    {
        var command = new TransactionCommand(ReadBucketTime(), request.Identity, request.Transaction);

        // The request id comes first: a retried request gets its first answer, whatever its guards would say now (invariant "exactly once").
        if (request.Identity.Id.Form != RequestIdForm.None && _state.FindAnswer(command) is { } known)
        {
            // A remembered answer was applied, so it was committed: every replica with the same applied index has it.
            Acknowledge(request, new BucketReply(token, Write: Describe(known, request, _applied)));
        }
        else if (TimeBasedKey.MadeAt(request.Identity.Id.Key) is { } made && _state.IsTooOld(made, command.Stamp))
        {
            // The key may have been forgotten, so the write must not be applied. Settling that in the log also stops attempts that are still in flight.
            Enqueue(token, request, new SettleOutcomeCommand(command.Stamp, request.Identity.Id, made));
        }
        else if (RefusesWritesWith is { } status && (RefusesDeletes || (!OutboxKeys.IsDelivery(request.Transaction) && !BucketSurvey.IsSeal(request.Transaction)
            && !RestoreStep.Ends(request.Transaction)
            && (status == WriteStatus.MemoryFull ? MakesLarger(request.Transaction) : !OnlyDeletes(request.Transaction)))))
        {
            Effects.Replies.Add(new BucketReply(
                token, Write: new WriteResult(IsBeingRelieved() ? WriteStatus.Throttled : status, Revision.None) { RetryAfter = _options.ThrottleDelay }));
        }
        else if (ExceedsQuota(request, request.Transaction))
        {
            Effects.Replies.Add(new BucketReply(token, Write: new WriteResult(WriteStatus.QuotaExceeded, Revision.None)));
        }
        else if (FindObstacle(request.Transaction) is { } obstacle)
        {
            Effects.Replies.Add(new BucketReply(token, Write: new WriteResult(obstacle, Revision.None)));
        }
        else if (IsKeyTaken(request.Transaction) || _state.IsPending(request.Identity.Id))
        {
            // Block before evaluating guards, because a locked record may be stale.
            Block(token, request);
        }
        else if (FindRejection(request) is { } rejection)
        {
            Effects.Replies.Add(new BucketReply(token, Write: rejection));
        }
        else
        {
            Enqueue(token, request, command);
        }
    }

    /// <summary>Returns the reason that a restore or the features of a transaction keep it from being proposed, or null if it can be.</summary>
    private WriteStatus? FindObstacle(Transaction transaction) =>
        _state.IsClosedFor(transaction) ? WriteStatus.Unavailable
        : !transaction.NeedsCoordination && !RestoreStep.IsStep(transaction) ? null
        : LevelOfProposals < LevelOf(transaction) ? WriteStatus.NotUpgraded
        : _state.HasTooLargeRange(transaction) ? WriteStatus.RangeTooLarge
        : null;

    private static ushort LevelOf(Transaction transaction) =>
        TransactionCodec.NeedsLevel3(transaction) ? FeatureLevels.Restore : FeatureLevels.Coordination;

    /// <summary>Whether another replica that takes writes is about to lead.</summary>
    private bool IsBeingRelieved()
    {
        if (!_core.IsSpared)
        {
            return false;
        }

        // A sleeping leader does not transfer leadership.
        _core.Wake(_time.Now);
        return _core.TransferTarget != ReplicaId.None || _core.FindRelief() != ReplicaId.None;
    }

    /// <summary>Rejects a write without the log, if a linearizable read could be served and no pending proposal could change the answer.</summary>
    private WriteResult? FindRejection(WriteRequest request)
    {
        // A caller's own retries may arrive through other datacenters, and only a logged rejection is remembered.
        if ((request.Transaction.Guards.IsEmpty && !request.Transaction.UsesLocks) || request.Transaction.HasOtherwise || request.RemembersRejection
            || request.Identity.Id.Form == RequestIdForm.Opaque
            || _unproposed.Count > 0 || _proposed.Count > 0 || !CanReadNow)
        {
            return null;
        }

        return _state.FindRejection(request.Transaction);
    }

    private void Enqueue(ulong token, BucketRequest request, BucketCommand command) =>
        _unproposed.Add((new PendingProposal(token, request, Term.None), CommandCodec.Encode(command)));

    private void ProposeAll()
    {
        if (_unproposed.Count == 0)
        {
            return;
        }

        var commands = new ReadOnlyMemory<byte>[_unproposed.Count];
        for (var i = 0; i < commands.Length; i++)
        {
            commands[i] = _unproposed[i].Command;
        }

        var result = _core.Role == RaftRole.Leader ? _core.Propose(_time.Now, commands) : new ProposeResult(ProposeStatus.NotLeader);
        for (var i = 0; i < commands.Length; i++)
        {
            var proposal = _unproposed[i].Proposal with { Term = result.FirstEntry.Term };
            if (result.Status == ProposeStatus.Appended)
            {
                Register(result.FirstEntry.Index + (ulong)i, proposal);
            }
            else
            {
                RefuseProposal(proposal, result.Status);
            }
        }

        _unproposed.Clear();
        RecordProposedLeaseExpiries(result);
        _lockCheckpoints.ObserveProposals(_core.LastEntry.Index);
    }

    private void Register(LogIndex index, PendingProposal proposal)
    {
        // Another leader overwrote the pending entry at this index, and this replica leads again. Its outcome is unknown, because a replica that still holds
        // the old entry may become leader and commit it.
        if (_proposed.Remove(index, out var overwritten))
        {
            Forget(overwritten);
        }

        _proposed.Add(index, proposal);
    }

    private void RefuseProposal(PendingProposal proposal, ProposeStatus status)
    {
        if (proposal.Request is { } request)
        {
            Refuse(proposal.Token, request, status is ProposeStatus.Throttled or ProposeStatus.TransferInProgress ? Refusal.Throttled : Refusal.NotLeader);
        }
        else
        {
            // Due work is tried again at the next tick.
            _isAdvancingTime = false;
            _raised = default;
            _proposedPolicy.Term = Term.None;
        }
    }

    /// <summary>Gives up on requests that have timed out. A proposed write may still take effect.</summary>
    private void ExpireRequests()
    {
        for (var i = _awaitingLeader.Count - 1; i >= 0; i--)
        {
            if (_time.Now >= _awaitingLeader[i].Request.Deadline)
            {
                Refuse(_awaitingLeader[i].Token, _awaitingLeader[i].Request, Refusal.Unavailable);
                _awaitingLeader.RemoveAt(i);
            }
        }

        foreach (var (index, proposal) in _proposed)
        {
            if (proposal.Request is { } request ? _time.Now >= request.Deadline : IsFromEarlierTerm(proposal))
            {
                _proposed.Remove(index);
                Forget(proposal);
            }
        }

        ExpireReads();
        ExpireBlocked();
    }

    // An entry that was lost with its term may never be replaced, so do not wait for its index to be applied.
    private bool IsFromEarlierTerm(in PendingProposal proposal) => _core.Role != RaftRole.Leader || proposal.Term != _core.Term;

    /// <summary>Gives up waiting for a proposal that may still take effect.</summary>
    private void Forget(in PendingProposal proposal)
    {
        if (proposal.Request is { } request)
        {
            AnswerUnknown(proposal.Token, request);
        }
        else
        {
            _isAdvancingTime = false;
        }
    }

    // The core reports no leader change when this replica wakes and hears from the same leader again, so check here.
    private bool IsRedirectDue =>
        _awaitingLeader.Count > 0 && _core.Leader != ReplicaId.None && _core.Hibernation == HibernationPhase.Awake && !Unreachable.Contains(_core.Leader);

    /// <summary>Redirects waiting requests to the leader, or accepts them if this replica leads. Called when a leader may have become known.</summary>
    private void RedirectWaiting()
    {
        if (_core.Role != RaftRole.Leader)
        {
            RefuseReads();
            RefuseBlocked();
        }

        if (_awaitingLeader.Count == 0 || _core.Leader == ReplicaId.None)
        {
            return;
        }

        var waiting = _awaitingLeader.ToArray();
        _awaitingLeader.Clear();
        foreach (var (token, request) in waiting)
        {
            if (_core.Role == RaftRole.Leader)
            {
                Accept(token, request);
            }
            else
            {
                Refuse(token, request, Refusal.NotLeader);
            }
        }
    }

    /// <summary>Answers that the request changed nothing and was not proposed, or was and can no longer commit.</summary>
    private void Refuse(ulong token, BucketRequest request, Refusal refusal)
    {
        request = request is ReadBehind behind ? behind.Read : request;
        var retryAfter = refusal == Refusal.NotLeader ? (TimeSpan?)null : _options.ThrottleDelay;
        Effects.Replies.Add(request switch
        {
            WriteRequest => new BucketReply(token, Write: new WriteResult(refusal.ForWrite(), Revision.None) { RetryAfter = retryAfter }, Leader: _core.Leader),
            OutcomeRequest => new BucketReply(token, Outcome: new OutcomeResult(refusal.ForOutcome()), Leader: _core.Leader),
            PartRequest => new BucketReply(token, Leader: _core.Leader)
            {
                Vote = new Vote(VoteStatus.None, new WriteResult(refusal.ForWrite(), Revision.None) { RetryAfter = retryAfter })
            },
            QueryRequest =>
                new BucketReply(token, Leader: _core.Leader) { Query = new WriteResult(refusal.ForWrite(), Revision.None) { RetryAfter = retryAfter } },
            ReadRequest => new BucketReply(
                token, Read: new ReadResult(refusal.ForRead(), null, Revision.None, LogIndex.None) { RetryAfter = retryAfter }, Leader: _core.Leader),
            _ => new BucketReply(
                token, Page: new ScanPage(refusal.ForRead(), [], null, Revision.None, LogIndex.None) { RetryAfter = retryAfter }, Leader: _core.Leader),
        });
    }

    private void AnswerUnknown(ulong token, BucketRequest request)
    {
        if (request is ReadRequest or ReadBehind)
        {
            Refuse(token, request, Refusal.Unavailable);
            return;
        }

        Effects.Replies.Add(request is WriteRequest
            ? new BucketReply(token, Write: new WriteResult(WriteStatus.OutcomeUnknown, Revision.None), Leader: _core.Leader)
            : request is PartRequest
            ? new BucketReply(token, Leader: _core.Leader) { Vote = new Vote(VoteStatus.None, new WriteResult(WriteStatus.OutcomeUnknown, Revision.None)) }
            : new BucketReply(token, Outcome: new OutcomeResult(OutcomeStatus.Unknown), Leader: _core.Leader));
    }

    // The upkeep of files counts as deleting, because it frees the space of their blocks.
    private bool OnlyDeletes(Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (!operation.IsDeletion && !operation.IsRead && !FileGrowth.IsUpkeep(_state.Records, operation))
            {
                return false;
            }
        }

        return true;
    }
}
