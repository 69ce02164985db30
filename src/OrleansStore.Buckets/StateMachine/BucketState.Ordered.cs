using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Ordered;
using OrleansStore.Buckets.Records;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Applies the changes that an <see cref="OrderedRun"/> has decided.</content>
public sealed partial class BucketState : IOrderedBucket
{
    /// <summary>The revision below which reads of the past fail even if the history has it. <see cref="Revision.None"/> if there is none.</summary>
    internal Revision CompactionMark => _records.Own.CompactionMark;

    Revision IOrderedBucket.CompactionMark => CompactionMark;

    // The expirations of the current command are not in the history yet.
    private ReadOnlySpan<ChangeEvent> UnloggedEvents => _isApplying ? _events.AsSpan(0, _eventCount) : [];

    WriteStatus? IOrderedBucket.FindAttachObstacle(LeaseId lease, StoreKey key) => FindAttachObstacle(lease, key);

    Expiry IOrderedBucket.ExpiryOf(Operation put) => ExpiryOf(put);

    RecordsAsOf? IOrderedBucket.ReadPast(Revision revision, KeyRange range) => RecordsAsOf.At(Records, _history.Current, revision, range, UnloggedEvents);

    private WriteResult RunOrdered(OrderedTransaction transaction)
    {
        // The changes do not share a revision with expirations, so that a retry can read the state just before them.
        CloseRevision();
        var before = Revision;
        var run = new OrderedRun(this, new RecordsAsOf(Records), before, AppliedTime);
        var steps = run.Run(transaction.Steps);
        if (run.HasFailed)
        {
            var failures = new OrderedResult(WithoutRecords(steps)) { CompactionMark = CompactionMark };
            return new WriteResult(WriteStatus.PreconditionFailed, Revision) { FailedGuard = 0, Ordered = failures };
        }

        ApplyChanges(run.Changes);
        foreach (var lease in run.EndedLeases)
        {
            DeleteRecord(lease.Key);
        }

        if (transaction.Steps is [{ Kind: OrderedStepKind.Compact or OrderedStepKind.LiftRevision } step])
        {
            SetCompactionMark(step.Kind == OrderedStepKind.Compact ? step.Revision : LiftRevision(step.Revision));
        }

        return new WriteResult(WriteStatus.Applied, Revision)
        {
            Ordered = new OrderedResult(steps) { HasChanged = Revision != before, CompactionMark = CompactionMark },
        };
    }

    private void ApplyChanges(List<PendingChange> changes)
    {
        foreach (var (record, previous) in changes)
        {
            if (record.IsValid)
            {
                var revision = BeginChange();
                Invariant.Check(record.ModifyRevision == revision, "the changes of an ordered transaction have the next revision");
                _records.Put(record);
                AddEvent(ChangeKind.Put, record, previous);
            }
            else
            {
                RemoveRecord(previous, ChangeKind.Delete);
            }
        }
    }

    /// <returns>The revision of the bucket afterwards.</returns>
    private Revision LiftRevision(Revision target)
    {
        if (target > Revision)
        {
            // The event of this record lets watches and snapshots cross the gap.
            var put = RevisionAdvance.Write.Operations[0];
            var replaces = Records.TryGet(put.Key, out var previous);
            var record = PackedRecord.Pack(put, replaces ? previous.CreateRevision : target, target, replaces ? previous.Version + 1 : 1, expiresAt: null);
            Revision = target;
            _records.Put(record);
            AddEvent(ChangeKind.Put, record, previous);
        }

        return Revision;
    }

    private void SetCompactionMark(Revision mark)
    {
        if (mark > CompactionMark)
        {
            _records.Put(CompactionMarkRecord.Pack(mark));
        }
    }

    /// <summary>Adds the records to the remembered result of an earlier attempt, by running the steps again on the state before that attempt.</summary>
    private WriteResult ReplayOrdered(OrderedTransaction transaction, WriteResult answer, OrderedResult remembered)
    {
        var result = remembered with { CompactionMark = CompactionMark, LacksRecords = false };
        if (answer.Status != WriteStatus.Applied || !transaction.ReturnsRecords)
        {
            return answer with { Ordered = result };
        }

        var before = remembered.HasChanged ? new Revision(answer.Revision.Value - 1) : answer.Revision;
        var steps = RecordsAsOf.At(Records, _history.Current, before, range: null, UnloggedEvents) is { } past
            ? new OrderedRun(this, past, before, _history.Current.FindTime(answer.Revision) ?? AppliedTime) { IsReplay = true }.Run(transaction.Steps)
            : [];

        // The steps differ if the history is too short for one of them.
        var isSame = WithoutRecords(steps).SequenceEqual(remembered.Steps);
        return answer with { Ordered = isSame ? result with { Steps = steps } : result with { LacksRecords = true } };
    }

    private static ImmutableArray<OrderedStepResult> WithoutRecords(ImmutableArray<OrderedStepResult> steps) =>
        ImmutableArray.CreateRange(steps, static step => step.WithoutRecords());
}
