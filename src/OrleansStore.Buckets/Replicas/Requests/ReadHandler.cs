using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Decides when a read may be answered, and what it must wait for: a ReadIndex round, an applied index, a transaction or an expiry.</summary>
internal sealed class ReadHandler(
    RaftCore core, AppliedState applied, ReplicaClock clock, StateReader reader, ReadQueue queue, BlockedRequests blocked, Backlog backlog, LockKeeper locks,
    LeaseKeeper leases, SplitGate splits, OverdueRecords overdue, Responder responder)
{
    /// <summary>Whether a linearizable read can be answered without a round (invariant "lease safety").</summary>
    /// <remarks>The core's applied index advances only when this replica acknowledges entries, so the two indexes must agree.</remarks>
    public bool CanReadNow => applied.Index == core.AppliedIndex && core.HasLeaseForReads(clock.Now);

    private BucketState State => applied.State;

    /// <summary>Answers a linearizable read immediately under the leader lease, or else queues it for a ReadIndex round.</summary>
    public void AcceptLinearizable(ulong token, BucketRequest request)
    {
        if (CanReadNow)
        {
            Answer(token, request);
        }
        else
        {
            AnswerAt(core.Role == RaftRole.Leader ? FindIndexUnderLease(request) : null, token, request);
        }
    }

    /// <summary>Accepts a linearizable read on a follower, under its read lease or else for a read index from the leader.</summary>
    /// <returns>False if the leader will answer it sooner.</returns>
    public bool TryAcceptAsFollower(ulong token, BucketRequest request)
    {
        var index = FindIndexUnderLease(request);
        var mustWait = index is null || index > applied.Index;
        if ((mustWait && queue.IsLagging) || OverlapsPrepared(request) || overdue.AreReadBy(request))
        {
            return false;
        }

        AnswerAt(index, token, request);
        return true;
    }

    /// <summary>Answers a read from the local state, on any replica. A session read first waits until the index that its client has seen is applied.</summary>
    public void AcceptLocal(ulong token, BucketRequest request)
    {
        if (request.After == LogIndex.None)
        {
            Answer(token, request);
        }
        else if (request.After > applied.Index)
        {
            WaitForSessionIndex(token, request);
        }
        else if (request is ReadRequest read ? State.IsBeingChanged(read.Key) : State.IsBeingChanged(RangeOf(request)))
        {
            // The client may already have seen this transaction commit, and must then read its changes. Only the leader knows the outcome or can find it out.
            responder.Refuse(token, request, Refusal.NotLeader);
        }
        else
        {
            Answer(token, request);
        }
    }

    /// <summary>Answers the queued reads whose index has been applied.</summary>
    public void AnswerConfirmed()
    {
        while (queue.TryTakeAnswerable(applied.Index, out var read))
        {
            // A split or a snapshot may have taken the records away while the read waited.
            if (State.IsHollow || !splits.Fits(read.Request is ReadBehind behind ? behind.Read : read.Request))
            {
                responder.Refuse(read.Token, read.Request, Refusal.NotLeader);
            }
            else
            {
                AcceptLocal(read.Token, read.Request);
            }
        }
    }

    /// <summary>Answers the polls of lock waiters that are due. A former leader accepts them as new reads, which redirects them.</summary>
    public void AnswerLockPolls()
    {
        foreach (var (token, request, _) in locks.AnswerHeldPolls())
        {
            AcceptLinearizable(token, request);
        }
    }

    private static KeyRange RangeOf(BucketRequest request) =>
        request is PageRequest { Scan: var scan } ? KeyRange.Of(scan.Namespace, scan.Prefix, scan.Start, scan.End) : KeyRange.Of(((ReadRequest)request).Key);

    /// <summary>Returns the index that covers the entries that another replica may have applied and that could change a read; null without a lease.</summary>
    private LogIndex? FindIndexUnderLease(BucketRequest request) => core.FindReadBounds(clock.Now) is not var (required, possible) ? null
        : possible > required && ReadConflicts.Exist(request, core.Entries(applied.Index.Next, possible).Span, State) ? possible
        : required;

    /// <summary>Answers a read once an index is applied. Without an index, the read first needs a round.</summary>
    private void AnswerAt(LogIndex? index, ulong token, BucketRequest request)
    {
        if (index is null)
        {
            queue.Add(token, request);
        }
        else if (index > applied.Index)
        {
            queue.AddConfirmed(index.Value, token, request);
        }
        else
        {
            Answer(token, request);
        }
    }

    private void WaitForSessionIndex(ulong token, BucketRequest request)
    {
        if (clock.Now >= request.Deadline)
        {
            responder.Refuse(token, request, Refusal.Unavailable);
        }
        else if (backlog.IsFull)
        {
            responder.Refuse(token, request, Refusal.Throttled);
        }
        else
        {
            queue.AddSessionRead(token, request);
        }
    }

    private void Answer(ulong token, BucketRequest request)
    {
        if (request is ReadRequest { Consistency: ReadConsistency.Linearizable, Key.Namespace: var space } system && space == NamespaceId.System
            && TryAnswerLockOrLease(token, system))
        {
            return;
        }

        if (request is ReadRequest { Key: var key } && key == BucketSurvey.Key)
        {
            responder.ReplyWithRecord(token, State.GetStatistics().ToRecord());
            return;
        }

        if (overdue.TryDelayRead(token, request))
        {
            return;
        }

        if (request is ReadBehind behind ? behind.Parts.Any(State.IsPrepared) : OverlapsPrepared(request))
        {
            blocked.Add(token, request as ReadBehind ?? new ReadBehind(request, FindOverlapping(request), request.Deadline));
            return;
        }

        request = request is ReadBehind waited ? waited.Read : request;
        if (State.LastRestore.IsClosed
            && (request is QueryRequest query ? State.IsClosedFor(query.Transaction) : State.IsClosedFor(RangeOf(request).Namespace)))
        {
            // This replica may lag behind the end of the restore, or the router behind its start.
            responder.Refuse(token, request, Refusal.Unavailable);
            return;
        }

        reader.Answer(token, request);
    }

    /// <summary>Whether a linearizable read covers keys of a prepared transaction, which may already have been reported as committed.</summary>
    private bool OverlapsPrepared(BucketRequest request) => request switch
    {
        ReadRequest { Consistency: ReadConsistency.Linearizable } read => State.IsBeingChanged(read.Key),
        PageRequest { Scan: { Consistency: ReadConsistency.Linearizable, Moment.IsNow: true } } => State.IsBeingChanged(RangeOf(request)),
        QueryRequest { MayBeStale: false } query => State.IsBlocked(query.Transaction),
        _ => false,
    };

    private ImmutableArray<PartId> FindOverlapping(BucketRequest request) =>
        request is QueryRequest query ? State.FindChanges(query.Transaction) : State.FindChanges(RangeOf(request));

    private bool TryAnswerLockOrLease(ulong token, ReadRequest read)
    {
        if (LockToken.IsPlace(read.Key))
        {
            locks.AnswerRead(token, read);
        }
        else if (LeaseId.IsKeepAlive(read.Key, out var lease))
        {
            leases.KeepAlive(token, read, lease);
        }
        else if (LeaseId.AreKeepAlives(read.Key, out var several))
        {
            leases.KeepAlive(token, read, several);
        }
        else if (LeaseId.IsState(read.Key, out lease))
        {
            leases.Describe(token, lease);
        }
        else
        {
            return false;
        }

        return true;
    }
}
