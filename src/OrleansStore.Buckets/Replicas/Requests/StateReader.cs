using System.Collections.Immutable;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Reads records, pages and queries from the state of a replica, once the read is known to be consistent.</summary>
internal sealed class StateReader(RaftCore core, AppliedState applied, UncommittedState uncommitted, ReplicaClock clock, BucketReplicaOptions options)
{
    public BucketReply Read(ulong token, BucketRequest request) => request switch
    {
        ReadRequest read => new BucketReply(token, Read: ReadRecord(read)),
        QueryRequest query => new BucketReply(token)
        {
            Query = applied.State.Query(query.Transaction, query.Since) with { DurableCopies = core.CountDurableCopies(applied.Index) },
        },
        _ => new BucketReply(token, Page: ReadPage(((PageRequest)request).Scan)),
    };

    private BucketState StateFor(ReadConsistency consistency) => consistency == ReadConsistency.Uncommitted ? uncommitted.Read() : applied.State;

    private ReadResult ReadRecord(ReadRequest read)
    {
        var state = StateFor(read.Consistency);
        var found = state.Records.TryGet(read.Key, out var record);
        return new ReadResult(found ? ReadStatus.Found : ReadStatus.NotFound, found ? record.ToRecord() : null, state.Revision, applied.Index);
    }

    private ScanPage ReadPage(ScanRequest scan)
    {
        var state = StateFor(scan.Consistency);
        if (scan.Moment.Time is { } time && TimeUntilSettled(time) is { Ticks: > 0 } wait)
        {
            return new ScanPage(ReadStatus.Throttled, [], null, Revision.None, LogIndex.None) { RetryAfter = wait };
        }

        var page = new List<PackedRecord>();
        var shown = state.ReadPage(scan, page);
        ImmutableArray<StoreRecord> records = [.. page.Select(record => PageCollector.Show(record, scan))];
        return new ScanPage(shown.Status, records, shown.Next, shown.Revision, applied.Index) { Oldest = shown.Oldest, Totals = shown.Totals };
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
