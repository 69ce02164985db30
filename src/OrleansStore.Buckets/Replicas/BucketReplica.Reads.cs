using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Reads;

namespace OrleansStore.Buckets.Replicas;

/// <content>
/// Serves reads: immediately under the leader lease, otherwise after a ReadIndex round that all reads of a turn share (Raft thesis, section 6.4).
/// </content>
public sealed partial class BucketReplica
{
    // Reads of this turn. The next flush starts their round.
    private readonly List<(ulong Token, BucketRequest Request)> _unasked = [];

    // Reads whose round is under way, by round.
    private readonly Dictionary<ulong, List<(ulong Token, BucketRequest Request)>> _readsByRound = [];

    // Reads that may be answered once their index is applied.
    private readonly List<(LogIndex Index, ulong Token, BucketRequest Request)> _confirmed = [];
    private ulong _lastRound;
    private int _requestedReadCount;
    private Term _requestedTerm;

    private int PendingReads => _unasked.Count + _requestedReadCount + _confirmed.Count + _lockWaiters.Count;

    // Invariant "lease safety". The core's applied index advances only when this replica acknowledges entries, so the two indexes must agree.
    private bool CanReadNow => _applied == _core.AppliedIndex && _core.HasLeaseForReads(_time.Now);

    private void AcceptRead(ulong token, BucketRequest request)
    {
        if (CanReadNow)
        {
            AnswerRead(token, request);
        }
        else
        {
            _unasked.Add((token, request));
        }
    }

    private void RequestReadIndex()
    {
        if (_unasked.Count == 0)
        {
            return;
        }

        var round = ++_lastRound;
        var reads = _unasked.ToList();
        _unasked.Clear();
        if (_core.Role != RaftRole.Leader || !_core.ReadIndex(_time.Now, round))
        {
            foreach (var (token, request) in reads)
            {
                Refuse(token, request, Refusal.NotLeader);
            }

            return;
        }

        _readsByRound.Add(round, reads);
        _requestedReadCount += reads.Count;
        _requestedTerm = _core.Term;
    }

    /// <summary>Rejects the reads of an earlier term. The core has discarded their rounds, even if this replica is the leader again.</summary>
    private void RefuseReadsOfOldTerm()
    {
        if (_readsByRound.Count > 0 && _requestedTerm != _core.Term)
        {
            RefuseReads();
        }
    }

    private void ConfirmReads(ReadState confirmed)
    {
        if (_readsByRound.Remove(confirmed.RequestId, out var reads))
        {
            _requestedReadCount -= reads.Count;
            foreach (var (token, request) in reads)
            {
                _confirmed.Add((confirmed.Index, token, request));
            }
        }
    }

    private void AnswerConfirmedReads()
    {
        var kept = 0;
        for (var i = 0; i < _confirmed.Count; i++)
        {
            var (index, token, request) = _confirmed[i];
            if (index <= _applied)
            {
                AnswerHere(token, request);
            }
            else
            {
                _confirmed[kept++] = _confirmed[i];
            }
        }

        _confirmed.RemoveRange(kept, _confirmed.Count - kept);
    }

    /// <summary>Rejects the reads whose round can no longer complete. Confirmed reads stay, because their index is valid under any leader.</summary>
    private void RefuseReads()
    {
        foreach (var (token, request) in _readsByRound.Values.SelectMany(reads => reads).Concat(_unasked))
        {
            Refuse(token, request, Refusal.NotLeader);
        }

        _readsByRound.Clear();
        _unasked.Clear();
        _requestedReadCount = 0;
    }

    private void ExpireReads()
    {
        foreach (var (round, reads) in _readsByRound)
        {
            _requestedReadCount -= reads.RemoveAll(IsExpired);
            if (reads.Count == 0)
            {
                _readsByRound.Remove(round);
            }
        }

        _confirmed.RemoveAll(read => IsExpired((read.Token, read.Request)));

        bool IsExpired((ulong Token, BucketRequest Request) read)
        {
            if (_time.Now < read.Request.Deadline)
            {
                return false;
            }

            Refuse(read.Token, read.Request, Refusal.Unavailable);
            return true;
        }
    }

    private void AnswerRead(ulong token, BucketRequest request)
    {
        if (request is ReadRequest { Consistency: ReadConsistency.Linearizable, Key.Namespace: var space } own && space == NamespaceId.System
            && TryAnswerOwn(token, own))
        {
            return;
        }

        if (request is ReadRequest { Key: var key } && key == BucketSurvey.Key)
        {
            Reply(token, _state.GetStatistics().ToRecord());
            return;
        }

        if (request is ReadBehind behind ? behind.Parts.Any(part => _state.IsPrepared(part)) : MayBeOld(request))
        {
            Block(token, request as ReadBehind ?? new ReadBehind(request, FindChanges(request), request.Deadline));
            return;
        }

        request = request is ReadBehind waited ? waited.Read : request;
        if (_state.LastRestore.IsClosed
            && (request is QueryRequest asked ? _state.IsClosedFor(asked.Transaction) : _state.IsClosedFor(RangeOf(request).Namespace)))
        {
            // This replica may lag behind the end of the restore, or the router behind its start.
            Refuse(token, request, Refusal.Unavailable);
            return;
        }

        if (request is QueryRequest query)
        {
            Effects.Replies.Add(
                new BucketReply(token) { Query = _state.Query(query.Transaction, query.Since) with { DurableCopies = _core.CountDurableCopies(_applied) } });
            return;
        }

        var state = request is ReadRequest { Consistency: ReadConsistency.Uncommitted } or PageRequest { Scan.Consistency: ReadConsistency.Uncommitted }
            ? ReadWholeLog()
            : _state;
        if (request is ReadRequest read)
        {
            var found = state.Records.TryGet(read.Key, out var record);
            Effects.Replies.Add(new BucketReply(token, Read: new ReadResult(
                found ? ReadStatus.Found : ReadStatus.NotFound, found ? record.ToRecord() : null, state.Revision, _applied)));
            return;
        }

        var scan = ((PageRequest)request).Scan;
        if (scan.Moment.Time is { } time && TimeUntilSettled(time) is { Ticks: > 0 } wait)
        {
            Effects.Replies.Add(new BucketReply(token, Page: new ScanPage(ReadStatus.Throttled, [], null, Revision.None, LogIndex.None) { RetryAfter = wait }));
            return;
        }

        var page = new List<PackedRecord>();
        var shown = state.ReadPage(scan, page);
        ImmutableArray<StoreRecord> records = [.. page.Select(record => PageCollector.Show(record, scan))];
        Effects.Replies.Add(new BucketReply(
            token, Page: new ScanPage(shown.Status, records, shown.Next, shown.Revision, _applied) { Oldest = shown.Oldest, Totals = shown.Totals }));
    }

    /// <summary>Whether the read covers keys of a prepared transaction that may already have been reported as committed.</summary>
    private bool MayBeOld(BucketRequest request) => request switch
    {
        ReadRequest { Consistency: ReadConsistency.Linearizable } read => _state.IsBeingChanged(read.Key),
        PageRequest { Scan: { Consistency: ReadConsistency.Linearizable, Moment.IsNow: true } } => _state.IsBeingChanged(RangeOf(request)),
        QueryRequest query => _state.IsBlocked(query.Transaction),
        _ => false,
    };

    private ImmutableArray<PartId> FindChanges(BucketRequest request) =>
        request is QueryRequest query ? _state.FindChanges(query.Transaction) : _state.FindChanges(RangeOf(request));

    private static KeyRange RangeOf(BucketRequest request) =>
        request is PageRequest { Scan: var scan } ? KeyRange.Of(scan.Namespace, scan.Prefix, scan.Start, scan.End) : KeyRange.Of(((ReadRequest)request).Key);

    /// <summary>Answers reads that concern locks and leases.</summary>
    private bool TryAnswerOwn(ulong token, ReadRequest read)
    {
        if (LockToken.IsPlace(read.Key))
        {
            AnswerLockRead(token, read);
        }
        else if (LeaseId.IsKeepAlive(read.Key, out var lease))
        {
            KeepLease(token, read, lease);
        }
        else if (LeaseId.AreKeepAlives(read.Key, out var leases))
        {
            KeepLeases(token, read, leases);
        }
        else if (LeaseId.IsState(read.Key, out lease))
        {
            Reply(token, _state.DescribeLease(lease, RemainingTimeOf(lease)));
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>
    /// Returns how long it takes until no leader can stamp another change at or before the given time. All pages of a read at that time must see the same
    /// state.
    /// </summary>
    private TimeSpan TimeUntilSettled(WallTime time)
    {
        if (_state.AppliedTime > time)
        {
            return TimeSpan.Zero;
        }

        // A command has the time at which it was proposed, however late it is applied.
        var wait = time - ReadBucketTime() + _options.MaxClockDifference;
        return wait > TimeSpan.Zero || _applied == _core.LastEntry.Index ? wait : _options.Raft.TickInterval;
    }
}
