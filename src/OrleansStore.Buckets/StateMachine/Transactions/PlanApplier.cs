using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.Steps;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Applies the changes that an <see cref="Evaluation"/> has decided.</summary>
internal sealed class PlanApplier(BucketSettings settings, ChangeJournal journal, RecordTable records, RecordWriter writer)
{
    /// <param name="plan">The plan.</param>
    /// <param name="evaluation">Its evaluation on the current state, in which no step has failed.</param>
    /// <param name="outcomes">The outcomes of the steps, which side effects can change. It may be empty if the plan has none.</param>
    public void Apply(Plan plan, Evaluation evaluation, Span<OperationOutcome> outcomes)
    {
        if (plan.MayOverlap)
        {
            // The changes do not share a revision with expirations, so that a retry can read the state just before them.
            journal.CloseRevision();
        }

        foreach (var change in evaluation.Changes)
        {
            Apply(change, plan.HasSideEffects, outcomes);
        }

        foreach (var lease in evaluation.EndedLeases)
        {
            writer.Delete(lease.Key);
        }

        if (plan.Steps is [PlanStep.LiftRevision(var target)])
        {
            SetCompactionMark(LiftRevision(target));
        }
        else if (plan.Steps is [PlanStep.Compact(var mark)])
        {
            SetCompactionMark(mark);
            if (settings.FeatureLevel >= FeatureLevels.Trimming)
            {
                journal.History.TrimBelow(mark);
            }
        }
    }

    /// <summary>Performs a put or a delete on the current record, with its side effects.</summary>
    public OperationOutcome Write(Operation step, RecordExtension extension = default) =>
        step.Kind == OperationKind.Put ? writer.Put(step, extension) : writer.Delete(step.Key, step);

    private void Apply(in PendingChange change, bool hasSideEffects, Span<OperationOutcome> outcomes)
    {
        var record = change.Record;
        if (change.Range is { } range)
        {
            writer.Delete(range);
        }
        else if (hasSideEffects && change.Source is { } source)
        {
            // The record may differ from the evaluated one, for example because an earlier step has ended its lease.
            var outcome = Write(source, record.IsValid ? record.Extension : default);
            if (outcomes[change.Step] != OperationOutcome.Incremented)
            {
                outcomes[change.Step] = outcome;
            }
        }
        else if (record.IsValid)
        {
            var revision = journal.BeginChange();
            Invariant.Check(record.ModifyRevision == revision, "the changes of a plan have the next revision");
            records.Reader.TryGet(change.Key, out var previous);
            writer.Store(record, previous);
        }
        else if (records.Reader.TryGet(change.Key, out var previous))
        {
            writer.Remove(previous, change.IsExpiration ? ChangeKind.Expired : ChangeKind.Delete);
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
        if (mark > records.Own.CompactionMark)
        {
            records.Put(CompactionMarkRecord.Pack(mark));
        }
    }
}
