using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Reads records, pages and queries from the state of a replica, once the read is known to be consistent.</summary>
/// <remarks>
/// A read that would wait for the disk, or may pass over a stored history, finishes in the background, on a copy of the state. Its result is fixed by then.
/// </remarks>
internal sealed class StateReader(
    RaftCore core, AppliedState applied, UncommittedState uncommitted, ReplicaClock clock, BackgroundReads background, Backlog backlog, Responder responder,
    ReplyMemory memory, ReplicaConditions conditions, OverdueRecords overdue, BucketReplicaOptions options)
{
    public void Answer(ulong token, BucketRequest request)
    {
        var state = request is ReadRequest { Consistency: ReadConsistency.Uncommitted } or PageRequest { Scan.Consistency: ReadConsistency.Uncommitted }
            ? uncommitted.Read()
            : applied.State;
        var copies = request is QueryRequest ? responder.CountCopies() : default;
        var expired = request.IsLocalRead ? overdue.HiddenUpTo : null;
        if (request is PageRequest { Scan.Moment.Time: { } time } && TimeUntilSettled(time) is { Ticks: > 0 } wait)
        {
            responder.Reply(new BucketReply(token, Page: new ScanPage(ReadStatus.Throttled, [], null, Revision.None, LogIndex.None) { RetryAfter = wait }));
        }
        else if (IsQuick(state, request))
        {
            Send(token, request, memory.TryReserve(Read(token, request, state, applied.Index, copies, expired), state), Refusal.Throttled);
        }
        else if (backlog.IsFull)
        {
            responder.Refuse(token, request, Refusal.Throttled);
        }
        else
        {
            AnswerLater(token, request, state.Freeze(), applied.Index, copies, expired);
        }
    }

    private static bool IsQuick(BucketState state, BucketRequest request) =>
        request is PageRequest { Scan.Moment.IsNow: false } ? state.Tables.Current is null : !state.Tables.IsSlow || IsCached(state, request);

    private static bool IsCached(BucketState state, BucketRequest request) => request switch
    {
        ReadRequest read => read.Key.Namespace != NamespaceId.Versions && state.Records.IsCached(read.Key),
        QueryRequest query => Rehearsal.IsCached(state.Records, query.Transaction),
        _ => ((PageRequest)request).Scan.Namespace == NamespaceId.System,
    };

    private BucketReply Read(ulong token, BucketRequest request, BucketState state, LogIndex index, int copies, WallTime? expired) => request switch
    {
        ReadRequest read => new BucketReply(token, Read: ReadRecord(read, state, index, expired)),
        QueryRequest query when RangeMemory.Exceeds(state, query.Transaction, conditions.MaxRangeBytes) =>
            new BucketReply(token) { Query = new WriteResult(WriteStatus.RangeTooLarge, Revision.None) },
        QueryRequest query => new BucketReply(token) { Query = state.Query(query.Transaction, query.Since) with { DurableCopies = copies } },
        _ => new BucketReply(token, Page: ReadPage(((PageRequest)request).Scan, state, index, expired)),
    };

    private static ReadResult ReadRecord(ReadRequest read, BucketState state, LogIndex index, WallTime? expired)
    {
        var found = read.Key.Namespace == NamespaceId.Versions
            ? state.Records.TryReadVersion(read.Key, out var record)
            : state.Records.TryGet(read.Key, out record) && !OverdueRecords.IsExpired(record, expired);
        return new ReadResult(found ? ReadStatus.Found : ReadStatus.NotFound, found ? record.ToRecord() : null, state.Revision, index);
    }

    internal static ScanPage ReadPage(ScanRequest scan, BucketState state, LogIndex index, WallTime? expired = null)
    {
        if (scan.Index is { } indexScan)
        {
            return new IndexReader(scan, indexScan, [state.Records]).Read() with { Revision = state.Revision, AppliedIndex = index };
        }

        // Each record is converted at once, so that a page without values does not hold them.
        var page = ImmutableArray.CreateBuilder<StoreRecord>();
        var shown = state.ReadPage(
            scan, record => page.Add(PageCollector.Show(record, scan)), expired is null ? null : record => OverdueRecords.IsExpired(record, expired));
        return new ScanPage(shown.Status, page.DrainToImmutable(), shown.Next, shown.Revision, index)
        {
            Oldest = shown.Oldest,
            Totals = shown.Totals,
            IsDescending = scan.IsDescending,
        };
    }

    private void AnswerLater(ulong token, BucketRequest request, BucketState frozen, LogIndex index, int copies, WallTime? expired)
    {
        // The first refusal remains if the read fails.
        var (result, refusal) = ((BucketReply?)null, Refusal.Unavailable);
        background.Start(
            frozen,
            () => (result, refusal) = (memory.TryReserve(Read(token, request, frozen, index, copies, expired), frozen), Refusal.Throttled),
            () => Send(token, request, result, refusal));
    }

    private void Send(ulong token, BucketRequest request, in BucketReply? result, Refusal otherwise)
    {
        if (result is { } reply)
        {
            responder.Reply(reply);
        }
        else
        {
            responder.Refuse(token, request, otherwise);
        }
    }

    /// <summary>
    /// Returns how long it takes until no leader can stamp another change at or before the given time. All pages of a read at that time must see the same
    /// state.
    /// </summary>
    private TimeSpan TimeUntilSettled(WallTime time)
    {
        if (applied.State.AppliedTime > time)
        {
            return TimeSpan.Zero;
        }

        // A command has the time at which it was proposed, however late it is applied.
        var wait = time - clock.ReadBucketTime() + options.MaxClockDifference;
        return wait > TimeSpan.Zero || applied.Index == core.LastEntry.Index ? wait : options.Raft.TickInterval;
    }
}
