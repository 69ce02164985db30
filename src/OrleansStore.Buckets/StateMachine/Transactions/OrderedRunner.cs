using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Ordered;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Runs ordered transactions. An <see cref="OrderedRun"/> decides the changes, and this class applies them.</summary>
internal sealed class OrderedRunner(BucketSettings settings, ChangeJournal journal, RecordTable records, RecordWriter writer, LeaseReader leases)
    : IOrderedBucket
{
    public Revision CompactionMark => records.Own.CompactionMark;

    public WriteResult Run(OrderedTransaction transaction)
    {
        // The changes do not share a revision with expirations, so that a retry can read the state just before them.
        journal.CloseRevision();
        var before = journal.Revision;
        var run = new OrderedRun(this, new RecordsAsOf(records.Reader), before, journal.Time);
        var steps = run.Run(transaction.Steps);
        if (run.HasFailed)
        {
            var failures = new OrderedResult(WithoutRecords(steps)) { CompactionMark = CompactionMark };
            return new WriteResult(WriteStatus.PreconditionFailed, journal.Revision) { FailedGuard = 0, Ordered = failures };
        }

        ApplyChanges(run.Changes);
        foreach (var lease in run.EndedLeases)
        {
            writer.Delete(lease.Key);
        }

        if (transaction.Steps is [{ Kind: OrderedStepKind.Compact or OrderedStepKind.LiftRevision } step])
        {
            SetCompactionMark(step.Kind == OrderedStepKind.Compact ? step.Revision : LiftRevision(step.Revision));
            if (step.Kind == OrderedStepKind.Compact && settings.FeatureLevel >= FeatureLevels.Trimming)
            {
                journal.History.TrimBelow(step.Revision);
            }
        }

        return new WriteResult(WriteStatus.Applied, journal.Revision)
        {
            Ordered = new OrderedResult(steps) { HasChanged = journal.Revision != before, CompactionMark = CompactionMark },
        };
    }

    /// <summary>Adds the records to the remembered result of an earlier attempt, by running the steps again on the state before that attempt.</summary>
    public WriteResult Replay(OrderedTransaction transaction, WriteResult answer, OrderedResult remembered)
    {
        var result = remembered with { CompactionMark = CompactionMark, LacksRecords = false };
        if (answer.Status != WriteStatus.Applied || !transaction.ReturnsRecords)
        {
            return answer with { Ordered = result };
        }

        var before = remembered.HasChanged ? new Revision(answer.Revision.Value - 1) : answer.Revision;
        var history = journal.History.Current;
        var steps = RecordsAsOf.At(records.Reader, history, before, range: null, journal.UnloggedEvents) is { } past
            ? new OrderedRun(this, past, before, history.FindTime(answer.Revision) ?? journal.Time) { IsReplay = true }.Run(transaction.Steps)
            : [];

        // The steps differ if the history is too short for one of them.
        var isSame = WithoutRecords(steps).SequenceEqual(remembered.Steps);
        return answer with { Ordered = isSame ? result with { Steps = steps } : result with { LacksRecords = true } };
    }

    WriteStatus? IOrderedBucket.FindAttachObstacle(LeaseId lease, StoreKey key) => leases.FindAttachObstacle(lease, key);

    Expiry IOrderedBucket.ExpiryOf(Operation put) => settings.ExpiryOf(put);

    RecordsAsOf? IOrderedBucket.ReadPast(Revision revision, KeyRange range) =>
        RecordsAsOf.At(records.Reader, journal.History.Current, revision, range, journal.UnloggedEvents);

    private void ApplyChanges(List<PendingChange> changes)
    {
        foreach (var (record, previous) in changes)
        {
            if (record.IsValid)
            {
                var revision = journal.BeginChange();
                Invariant.Check(record.ModifyRevision == revision, "the changes of an ordered transaction have the next revision");
                writer.Store(record, previous);
            }
            else
            {
                writer.Remove(previous, ChangeKind.Delete);
            }
        }
    }

    /// <returns>The revision of the bucket afterwards.</returns>
    private Revision LiftRevision(Revision target)
    {
        if (target > journal.Revision)
        {
            // The event of this record lets watches and snapshots cross the gap.
            var put = RevisionAdvance.Write.Operations[0];
            var replaces = records.Reader.TryGet(put.Key, out var previous);
            var record = PackedRecord.Pack(put, replaces ? previous.CreateRevision : target, target, replaces ? previous.Version + 1 : 1, expiresAt: null);
            journal.SkipTo(target);
            writer.Store(record, previous);
        }

        return journal.Revision;
    }

    private void SetCompactionMark(Revision mark)
    {
        if (mark > CompactionMark)
        {
            records.Put(CompactionMarkRecord.Pack(mark));
        }
    }

    private static ImmutableArray<OrderedStepResult> WithoutRecords(ImmutableArray<OrderedStepResult> steps) =>
        ImmutableArray.CreateRange(steps, static step => step.WithoutRecords());
}
