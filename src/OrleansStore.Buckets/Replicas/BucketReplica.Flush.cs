using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Replicas;

/// <content>Turns the output of the Raft core into effects, and reports completed writes back to the core.</content>
public sealed partial class BucketReplica
{
    // The Readys that wait for their own write, or whose messages wait for an earlier write, in order.
    private readonly Queue<WriteInFlight> _writesInFlight = new();
    private readonly Stack<Ready> _idleReadys = new();
    private ulong _lastWrite;

    // The time of the last leadership transfer that HandOverIfUnfit started.
    private MonotonicTime _handedOverAt;

    // The commit index of the last write that carried one.
    private LogIndex _storedCommit;

    // A hard state in which only the commit index changed. It is written with the next write.
    private HardState? _unwrittenHardState;

    // Whether the members have changed since the commit index was stored.
    private bool _hasNewConfig;

    /// <summary>Turns everything that came in since the last flush into <see cref="Effects"/>.</summary>
    public void Flush()
    {
        do
        {
            if (IsRedirectDue)
            {
                RedirectWaiting();
            }

            RetryBlocked();
            ProposePolicyIfDue();
            RaiseLevelIfDue();
            ProposeAll();
            RefuseReadsOfOldTerm();
            RequestReadIndex();
            while (_core.HasReady)
            {
                var ready = _idleReadys.TryPop(out var idle) ? idle : new Ready();
                _core.TakeReady(ready);
                Process(ready);
            }

            AnswerConfirmedReads();
            AnswerConfirmedWrites();
            AnswerLockWaiters();
            SendOutboxMessages();
            ObserveVotes();
            EndCatchUpIfDue();
        }
        while (_unproposed.Count > 0 || _unasked.Count > 0 || _core.HasReady || IsBlockedRetryDue);

        VacateIfDue();
        DropRecordsIfDue();
        TakeSnapshotIfDue();
        TrimLog();
        StoreDueTimeIfChanged();
        StoreCommitIfNeeded();
    }

    /// <summary>Notes that a write, and all before it, is durable.</summary>
    /// <param name="time">The time.</param>
    /// <param name="token">The write's token.</param>
    public void CompleteWrite(ReplicaTime time, ulong token)
    {
        Observe(time);
        while (_writesInFlight.TryPeek(out var write) && (write.Token <= token || write.Token == 0))
        {
            _writesInFlight.Dequeue();
            Complete(write);
        }
    }

    /// <summary>
    /// Transfers leadership if this replica must not lead, has low election priority, or its storage has stalled. A leader applies and answers only entries
    /// that are durable locally, whatever the followers hold. Its heartbeats would otherwise block all clients for as long as the disk stalls.
    /// </summary>
    private void HandOverIfUnfit()
    {
        // A sleeping leader serves no requests, and the driver deactivates it before a transfer could finish.
        if (_core.Role != RaftRole.Leader || _core.Hibernation == HibernationPhase.Asleep || _core.TransferTarget != ReplicaId.None
            || (!_state.IsHollow && _time.Now - _handedOverAt < _options.StallPatience))
        {
            return;
        }

        var isStalled = _writesInFlight.TryPeek(out var oldest) && _time.Now - oldest.Since >= _options.StallPatience;
        var successor = _core.IsSpared ? _core.FindRelief() : ReplicaId.None;
        if (successor == ReplicaId.None && (isStalled || !_core.MayLead || _core.Stateless.Contains(_core.Id)))
        {
            successor = _core.FindSuccessor();
        }

        if (successor != ReplicaId.None)
        {
            _handedOverAt = _time.Now;
            _core.TransferLeadership(_time.Now, successor);
        }
    }

    private void Process(Ready ready)
    {
        Effects.Messages.AddRange(ready.Messages);
        foreach (var read in ready.ReadStates)
        {
            ConfirmReads(read);
        }

        if (ready.SoftState is not null)
        {
            RedirectWaiting();
        }

        // Read this first, because Write may recycle the Ready.
        var committed = ready.CommittedEntries;
        Write(ready);
        if (!committed.IsEmpty)
        {
            Apply(committed);
        }
    }

    private void Write(Ready ready)
    {
        _unwrittenHardState = ready.HardState ?? _unwrittenHardState;
        if (ready.MustSync || ready.Snapshot is not null)
        {
            WriteAll(ready, ready.Snapshot?.Metadata.LastEntry);
        }
        else if (ready.MessagesAfterAppend.Count == 0)
        {
            // Only the commit index changed. It need not be durable, because a replica that loses it learns it again. Earlier writes acknowledge the entries.
            Rest(ready);
        }
        else if (_writesInFlight.Count == 0)
        {
            Complete(new WriteInFlight(0, ready, _time.Now));
        }
        else
        {
            // There is nothing to write, but the messages depend on writes that are still in flight.
            _writesInFlight.Enqueue(new WriteInFlight(0, ready, _time.Now));
        }
    }

    /// <summary>Splits the write of a Ready into pieces that storage accepts. Only the last piece completes the Ready.</summary>
    private void WriteAll(Ready ready, EntryId? snapshot)
    {
        var entries = ready.Entries;
        var hardState = _unwrittenHardState;
        _unwrittenHardState = null;
        for (var count = CountOfNextPiece(entries.Span); count < entries.Length; count = CountOfNextPiece(entries.Span))
        {
            // Term and vote are written first, because a log must never hold entries of a later term than its hard state. The commit index is written last,
            // because it must never exceed the log. A crash in between leaves only entries that were not acknowledged.
            Emit(null, new ReplicaWrite(0, hardState is { } early ? early with { Commit = _storedCommit } : null, snapshot, entries[..count], null, null));
            entries = entries[count..];
            snapshot = null;
        }

        Emit(ready, new ReplicaWrite(0, hardState, snapshot, entries, null, null));
    }

    private int CountOfNextPiece(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        for (var i = 0; i < entries.Length; i++)
        {
            bytes += entries[i].SizeBytes;
            if (bytes > _options.MaxWriteBytes && i > 0)
            {
                return i;
            }
        }

        return entries.Length;
    }

    private void Emit(Ready? ready, ReplicaWrite write)
    {
        write = write with { Token = ++_lastWrite };
        _storedCommit = write.HardState?.Commit ?? _storedCommit;
        _storedFrom = write.InstalledSnapshot?.Index ?? _storedFrom;
        _writesInFlight.Enqueue(new WriteInFlight(write.Token, ready, _time.Now));
        Effects.Writes.Add(write);
    }

    private void Complete(WriteInFlight write)
    {
        if (write.Ready is not { } ready)
        {
            return;
        }

        foreach (var message in ready.MessagesAfterAppend)
        {
            if (message.To != _core.Id)
            {
                Effects.Messages.Add(message);
            }
        }

        if (ready.Snapshot is { } snapshot)
        {
            Install(snapshot);
        }

        _core.AcknowledgeAppend(_time.Now, ready);
        Rest(ready);
    }

    private void Rest(Ready ready)
    {
        ready.Clear();
        _idleReadys.Push(ready);
    }

    private void Apply(ReadOnlyMemory<Entry> entries)
    {
        _wholeLog = null;
        foreach (ref readonly var entry in entries.Span)
        {
            Invariant.Check(entry.Index == _applied.Next, $"entry {entry.Index} is applied after {_applied}");
            ApplyResult result = default;
            var stateless = _state.Stateless;
            if (entry.Type == EntryType.ConfigChange)
            {
                _core.ApplyConfigChange(_time.Now, ConfigChange.Decode(entry.Data.Span));
                _configIndex = entry.Index;
                _hasNewConfig = true;
            }
            else
            {
                result = _state.Apply(entry.Data);
                ObserveChanges(result.Events.Span);
                _areLocksGone |= result.Vote is not null;
            }

            _applied = entry.Index;
            _appliedTerm = entry.Term;
            FillRetained();
            _logBytesSinceSnapshot += entry.SizeBytes;
            _appliedBytesSinceTrim += entry.SizeBytes;
            _bytesSinceRelease += entry.SizeBytes;
            if (entry.Type == EntryType.ConfigChange || !ReferenceEquals(stateless, _state.Stateless))
            {
                ObserveStateless();
                Invariant.Check(
                    _core.Config.Voters.Count(_state.Stateless.Contains) < Math.Min(2, _core.Config.Voters.Length),
                    $"too many voters of {_core.Config} may lack the records");
            }

            if (_proposed.Remove(entry.Index, out var proposal))
            {
                Answer(proposal, entry, result);
            }
        }

        _core.AcknowledgeApply(_time.Now, entries);
    }

    private void Answer(PendingProposal proposal, in Entry entry, in ApplyResult result)
    {
        if (proposal.Request is not { } request)
        {
            _isAdvancingTime = false;
        }
        else if (proposal.Term != entry.Term)
        {
            // Another leader's entry was committed at this index, so the proposal can never commit.
            Refuse(proposal.Token, request, Refusal.NotLeader);
        }
        else if (request is ReadRequest)
        {
            // This is a keep-alive that had to cancel an expiry in the log first.
            AcceptRead(proposal.Token, request);
        }
        else if (result.IsBlocked)
        {
            // A prepared transaction earlier in the log has locked a key that the command needs. The command had no effect and was not remembered.
            Block(proposal.Token, request);
        }
        else if (result.Vote is { } vote)
        {
            ReplyWithVote(proposal.Token, vote, request);
        }
        else if (result.Write is { } write)
        {
            Acknowledge(request, new BucketReply(proposal.Token, Write: Describe(write, request, entry.Index)));
        }
        else if (request is WriteRequest old)
        {
            Effects.Replies.Add(new BucketReply(proposal.Token, Write: Describe(FindOldAnswer(old, result.Outcome!), request, entry.Index)));
        }
        else
        {
            Effects.Replies.Add(new BucketReply(proposal.Token, Outcome: result.Outcome));
        }
    }

    /// <summary>
    /// Returns the result of a write whose idempotency key is too old to be new, after its outcome was settled. This is the original result if the content
    /// matches.
    /// </summary>
    private WriteResult FindOldAnswer(WriteRequest request, OutcomeResult settled) =>
        settled.Status == OutcomeStatus.Throttled ? new WriteResult(WriteStatus.Throttled, Revision.None) { RetryAfter = _options.ThrottleDelay }
        : _state.FindAnswer(new TransactionCommand(_state.AppliedTime, request.Identity, request.Transaction))
            ?? new WriteResult(WriteStatus.RequestExpired, Revision.None);

    /// <summary>Adds the fields of a write result that are computed at reply time and not remembered with it.</summary>
    /// <param name="write">The answer.</param>
    /// <param name="request">The request.</param>
    /// <param name="index">The index of the write's entry, or of a later one.</param>
    private WriteResult Describe(WriteResult write, BucketRequest request, LogIndex index) => write with
    {
        DurableCopies = _core.CountDurableCopies(index),
        ExpiresAt = write.Status == WriteStatus.Applied && request is WriteRequest { Transaction.Operations: [{ Kind: OperationKind.Put } put] }
            && (put.Expiry.Kind != ExpiryKind.Never || _state.Policy.DefaultTimeToLive > TimeSpan.Zero)
            && _state.Records.TryGet(put.Key, out var record) && record.ModifyRevision == write.Revision ? record.VisibleExpiry : null,
    };

    private readonly record struct WriteInFlight(ulong Token, Ready? Ready, MonotonicTime Since);
}
