using System.Collections.Immutable;
using System.Runtime.InteropServices;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.Steps;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Runs a transaction of any form: decodes it to a plan, evaluates and applies that, and returns the result in the form of the request.</summary>
/// <remarks>It does not look at request ids or at the locks of prepared parts.</remarks>
internal sealed class TransactionRunner(
    BucketSettings settings, ChangeJournal journal, RecordTable records, LeaseReader leases, Preconditions preconditions, StepEffects effects,
    PlanApplier applier, DocumentRules documents)
    : IEvaluatedBucket
{
    private static readonly ImmutableArray<OperationOutcome> OneCreated = [OperationOutcome.Created];
    private static readonly ImmutableArray<OperationOutcome> OneReplaced = [OperationOutcome.Replaced];

    public Revision CompactionMark => records.Own.CompactionMark;

    long IEvaluatedBucket.MaxKeptBytes => settings.FeatureLevel >= FeatureLevels.Growth ? StoreLimits.MaxTransactionBytes : long.MaxValue;

    public WriteResult Run(Transaction transaction)
    {
        if (transaction.Ordered is { } ordered)
        {
            return Run(transaction, Plan.Of(ordered));
        }

        if (IndexStep.IsStep(transaction))
        {
            return documents.RunStep(transaction);
        }

        var rejection = preconditions.FindRejection(transaction);
        if (rejection is not null && !(transaction.HasOtherwise && rejection.Status == WriteStatus.PreconditionFailed))
        {
            return rejection;
        }

        var succeeded = rejection is null;
        var result = preconditions.FindLeaseObstacle(transaction, succeeded) ?? CheckDocuments(transaction, succeeded, isPrepared: false, journal.Time)
            ?? Perform(transaction, succeeded);
        return transaction.IsNotFound(result.Operations.AsSpan()) ? result with { Status = WriteStatus.NotFound } : result;
    }

    /// <summary>Returns why the documents of a branch cannot be written, or cannot be yet; null if they can, or if a step fails. Changes nothing.</summary>
    public WriteResult? CheckDocuments(Transaction transaction, bool succeeded, bool isPrepared, WallTime now)
    {
        var branch = transaction.BranchOf(succeeded);
        if (!documents.Concern(branch) && !documents.MayRemoveMany(branch))
        {
            return null;
        }

        if (IsPlain(transaction, branch))
        {
            return documents.Check(transaction, succeeded, isPrepared, now);
        }

        var evaluation = Begin(Plan.Of(transaction, branch));
        _ = evaluation.Run();
        return evaluation.HasFailed ? null : documents.Check(transaction, succeeded, isPrepared, now, evaluation.Changes);
    }

    /// <summary>Performs all steps of a branch, or none if one of them fails. The caller has checked the guards, leases and documents.</summary>
    public WriteResult Perform(Transaction transaction, bool succeeded)
    {
        if (!transaction.UsesRanges && transaction.BranchOf(succeeded) is [{ Kind: OperationKind.Put } put])
        {
            return Applied(applier.Write(put) == OperationOutcome.Created ? OneCreated : OneReplaced, [], succeeded);
        }

        var branch = transaction.BranchOf(succeeded);
        return IsPlain(transaction, branch)
            ? Applied(ImmutableArray.CreateRange(branch, static (step, target) => target.Write(step), applier), [], succeeded)
            : RunBranch(transaction, succeeded, applies: true);
    }

    /// <summary>Computes the result of <see cref="Perform"/> without changing anything. It cannot change while the keys are locked.</summary>
    public WriteResult Predict(Transaction transaction, bool succeeded) => RunBranch(transaction, succeeded, applies: false);

    /// <summary>Adds the records, which are not stored, to the remembered result of a transaction. They are read from the state before it.</summary>
    public WriteResult ReadAgain(Transaction transaction, WriteResult answer) => transaction.Ordered is { } original && answer.Ordered is { } remembered
        ? answer with { Ordered = ReplaySteps(original, answer, remembered with { CompactionMark = CompactionMark, LacksRecords = false }) }
        : ReplayReads(transaction, answer);

    WriteStatus? IEvaluatedBucket.FindAttachObstacle(LeaseId lease, StoreKey key) => leases.FindAttachObstacle(lease, key);

    bool IEvaluatedBucket.Stays(PackedRecord record) => effects.Stays(record);

    long IEvaluatedBucket.WorkOfRemoval(PackedRecord record) => documents.WorkOfRemoval(record);

    bool IEvaluatedBucket.IsLockFree(Operation request) => LockQueue.Of(records.Reader, request.Key).HasCapacityFor(request.Permits);

    Expiry IEvaluatedBucket.ExpiryOf(Operation put) => settings.ExpiryOf(put);

    // Release 0.2 gives a permanent record the default time to live, and all replicas must compute the same state.
    Expiry IEvaluatedBucket.KeepExpiry(PackedRecord record) =>
        record.ExpiresAt is { } end ? Expiry.At(end) : settings.FeatureLevel >= FeatureLevels.Restore ? Expiry.Permanent : Expiry.Never;

    RecordsAsOf? IEvaluatedBucket.ReadPast(Revision revision, KeyRange range) =>
        RecordsAsOf.At(records.Reader, journal.History.Current, revision, range, journal.UnloggedEvents);

    // Puts and deletes cannot fail, so they need no plan.
    private static bool IsPlain(Transaction transaction, ImmutableArray<Operation> branch) =>
        !transaction.UsesRanges && branch.All(static step => step.Kind is OperationKind.Put or OperationKind.Delete);

    private Evaluation Begin(Plan plan) =>
        new(plan, this, new RecordsAsOf(records.Reader), plan.MayOverlap ? journal.Revision.Next : journal.RevisionOfNextChange, journal.Time);

    private WriteResult Run(Transaction transaction, Plan plan)
    {
        var (before, evaluation) = (journal.Revision, Begin(plan));
        var steps = evaluation.Run();
        if (evaluation.HasFailed)
        {
            var failures = new OrderedResult(WithoutRecords(steps)) { CompactionMark = CompactionMark };
            return new WriteResult(WriteStatus.PreconditionFailed, before) { FailedGuard = 0, Ordered = failures };
        }

        if ((documents.Concern(transaction.AllOperations) || documents.MayRemoveMany(evaluation.Changes))
            && documents.Check(transaction, succeeded: true, isPrepared: false, journal.Time, evaluation.Changes) is { } refusal)
        {
            return refusal;
        }

        applier.Apply(plan, evaluation, outcomes: []);
        return new WriteResult(WriteStatus.Applied, journal.Revision)
        {
            Ordered = new OrderedResult(steps) { HasChanged = journal.Revision != before, CompactionMark = CompactionMark },
        };
    }

    private WriteResult RunBranch(Transaction transaction, bool succeeded, bool applies)
    {
        var branch = transaction.BranchOf(succeeded);
        var plan = Plan.Of(transaction, branch);
        var evaluation = Begin(plan);
        var steps = evaluation.Run();
        if (evaluation.HasFailed)
        {
            return evaluation.FailedIncrement is var (status, step)
                ? new WriteResult(status, journal.Revision) { FailedStep = step }
                : new WriteResult(WriteStatus.RangeTooLarge, journal.Revision);
        }

        var outcomes = BranchResults.OutcomesOf(branch, steps);
        if (applies)
        {
            applier.Apply(plan, evaluation, outcomes);
        }

        var data = Array.Exists(outcomes, StepResult.IsGivenWith) ? BranchResults.DataOf(branch, steps) : [];
        return Applied(ImmutableCollectionsMarshal.AsImmutableArray(outcomes), data, succeeded);
    }

    private WriteResult Applied(ImmutableArray<OperationOutcome> outcomes, ImmutableArray<StepResult> steps, bool succeeded) =>
        new(WriteStatus.Applied, journal.Revision) { Operations = outcomes, Steps = steps, Succeeded = succeeded };

    private OrderedResult ReplaySteps(OrderedTransaction transaction, WriteResult answer, OrderedResult remembered)
    {
        if (answer.Status != WriteStatus.Applied || !transaction.ReturnsRecords)
        {
            return remembered;
        }

        var before = remembered.HasChanged ? new Revision(answer.Revision.Value - 1) : answer.Revision;
        var history = journal.History.Current;
        var steps = RecordsAsOf.At(records.Reader, history, before, range: null, journal.UnloggedEvents) is { } past
            ? new Evaluation(Plan.Of(transaction), this, past, before.Next, history.FindTime(answer.Revision) ?? journal.Time) { IsReplay = true }.Run()
            : [];

        // The steps differ if the history is too short for one of them.
        return WithoutRecords(steps).SequenceEqual(remembered.Steps) ? remembered with { Steps = steps } : remembered with { LacksRecords = true };
    }

    private WriteResult ReplayReads(Transaction transaction, WriteResult answer)
    {
        var branch = transaction.BranchOf(answer.Succeeded);

        // The repetition of a request with an intent may have other steps.
        if (answer.Operations.Length != branch.Length || !answer.Operations.Contains(OperationOutcome.Read)
            || (transaction.Intent is not null
                && branch.Zip(answer.Operations).Any(static each => each.First.IsRead != (each.Second == OperationOutcome.Read))))
        {
            return answer;
        }

        var hasChanged = answer.Operations.Zip(answer.Steps).Any(
            static step => step is not ((OperationOutcome.Read or OperationOutcome.Missing, _) or (OperationOutcome.RangeDeleted, { Number: 0 })));
        if (RecordsAsOf.Begin(records.Reader, journal.History.Current, answer.Revision, hasChanged, journal.UnloggedEvents) is not { } past)
        {
            // A remembered result already marks its reads as compacted.
            return answer;
        }

        var plan = Plan.Of(transaction, branch.RemoveAll(static step => !step.IsRead));
        var reads = new Queue<OrderedStepResult>(new Evaluation(plan, this, past, answer.Revision.Next, journal.Time) { IsReplay = true }.Run());
        return answer with { Steps = [.. branch.Zip(answer.Steps, (step, stored) => step.IsRead ? BranchResults.DataOf(step, reads.Dequeue()) : stored)] };
    }

    private static ImmutableArray<OrderedStepResult> WithoutRecords(ImmutableArray<OrderedStepResult> steps) =>
        ImmutableArray.CreateRange(steps, static step => step.WithoutRecords());
}
