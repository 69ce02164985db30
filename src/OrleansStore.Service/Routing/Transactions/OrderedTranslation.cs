using System.Collections.Immutable;
using System.Diagnostics;
using OrleansStore.Buckets.Steps;
using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Expresses a <see cref="Transaction"/> as an ordered one, which is the only stored form with ranges below feature level 4.</summary>
/// <remarks>
/// Ordered steps see earlier steps, so the reads of each branch are moved to its front. Ordered conditions treat an empty range as one missing key, so the
/// comparisons that hold for such a range get an alternative.
/// </remarks>
internal static class OrderedTranslation
{
    /// <summary>Whether ordered steps can express a transaction whose keys are all in the given bucket.</summary>
    public static bool CanTranslate(Transaction transaction, PlacementMap map, BucketId bucket) => !transaction.UsesFiles
        && transaction.Guards.All(static guard => guard.Key.Namespace != NamespaceId.System)
        && transaction.AllOperations.All(step => step.Key.Namespace != NamespaceId.System && step switch
        {
            { Owner: { Kind: RecordOwnerKind.Lease } owner } => map.BucketOf(NamespaceId.System, new LeaseId(owner.Id).Key.Bytes.Span) == bucket,
            _ => step is { IsRead: true } or { Range: not null } or { Kind: OperationKind.Put or OperationKind.Delete, Owner: null },
        });

    /// <exception cref="ArgumentException">The transaction exceeds a limit of ordered transactions, or names system records.</exception>
    public static OrderedTransaction Translate(Transaction transaction)
    {
        ImmutableArray<StepCondition> conditions = [.. transaction.Guards.SelectMany(ConditionsOf)];
        return new OrderedTransaction(transaction.HasOtherwise
            ? [OrderedStep.If(conditions, StepsOf(transaction.Operations), StepsOf(transaction.Otherwise))]
            : [OrderedStep.Check(conditions.AsSpan()), .. StepsOf(transaction.Operations)]);
    }

    /// <summary>Returns the result that the transaction has, given that of its translation.</summary>
    public static WriteResult TranslateBack(Transaction transaction, WriteResult result)
    {
        if (result.Ordered is not { } ordered)
        {
            return result;
        }

        result = result with { Ordered = null };
        if (ordered.Failures().FirstOrDefault() is { } failure)
        {
            return failure.Outcome switch
            {
                StepOutcome.ConditionFailed => result with { FailedGuard = GuardOf(transaction, (int)failure.Count) },
                StepOutcome.LeaseNotFound => result with { Status = WriteStatus.LeaseEnded },
                StepOutcome.TooLarge => result with { Status = WriteStatus.RangeTooLarge },
                _ => throw new UnreachableException($"No translated step can fail with {failure.Outcome}."),
            };
        }

        var succeeded = ordered.Steps[0].Outcome != StepOutcome.Otherwise;
        var operations = succeeded ? transaction.Operations : transaction.Otherwise;
        var results = transaction.HasOtherwise ? ordered.Steps[0].Steps : ordered.Steps[1..];
        var steps = OrderOf(operations).Zip(results).OrderBy(static step => step.First)
            .Select(step => ResultOf(operations[step.First], step.Second, ordered.LacksRecords)).ToList();
        return result with
        {
            Succeeded = succeeded,
            Operations = [.. steps.Select(static step => step.Outcome)],
            Steps = steps.Exists(static step => StepResult.IsGivenWith(step.Outcome)) ? [.. steps.Select(static step => step.Result)] : [],
        };
    }

    /// <summary>The indexes of operations in the order in which they are performed.</summary>
    private static IEnumerable<int> OrderOf(ImmutableArray<Operation> operations) => Enumerable.Range(0, operations.Length).OrderBy(i => !operations[i].IsRead);

    private static ImmutableArray<OrderedStep> StepsOf(ImmutableArray<Operation> operations) => [.. OrderOf(operations).Select(i => StepOf(operations[i]))];

    private static OrderedStep StepOf(Operation step) => step.Kind switch
    {
        OperationKind.Put => OrderedStep.Put(step, PutOptions.None, step.UpperFlags),
        OperationKind.Delete => OrderedStep.Delete(step.Key),
        OperationKind.DeleteRange => OrderedStep.Delete(step.Range!.Value),
        OperationKind.Get => OrderedStep.Read(step.Key),
        OperationKind.GetRange => OrderedStep.Read(step.Keys, new RangeQuery { Limit = step.Limit, CountOnly = step.Limit == 0 }),
        _ => throw new UnreachableException($"A transaction with a range cannot have an operation of kind {step.Kind}."),
    };

    private static (OperationOutcome Outcome, StepResult Result) ResultOf(Operation step, OrderedStepResult result, bool lacksRecords) => (
        BranchResults.OutcomeOf(step, result),
        lacksRecords && step is { IsRead: true, IsCount: false } ? new StepResult { IsCompacted = true } : BranchResults.DataOf(step, result));

    private static int GuardOf(Transaction transaction, int condition) =>
        transaction.Guards.SelectMany(static (guard, index) => ConditionsOf(guard).Select(_ => index)).ElementAt(condition);

    /// <summary>Returns conditions that all hold exactly if the guard does.</summary>
    private static IEnumerable<StepCondition> ConditionsOf(Guard guard) => guard.Kind switch
    {
        GuardKind.Exists => [StepCondition.Exists(guard.Key)],
        GuardKind.NotExists => [StepCondition.Missing(guard.Key)],
        GuardKind.ValueEquals => [StepCondition.Value(guard.Key, CompareOperator.Equal, guard.Value)],
        GuardKind.RevisionIn =>
            [StepCondition.Exists(guard.Key), CompareRevisions(guard, CompareOperator.Equal).Aggregate(static (any, next) => next.Or(any))],
        GuardKind.RevisionNotIn => CompareRevisions(guard, CompareOperator.NotEqual).Select(differs => StepCondition.Missing(guard.Key).Or(differs)),
        GuardKind.Compare when guard is { Field: CompareField.Value, Operator: CompareOperator.NotEqual } =>
            [StepCondition.Missing(guard.Key).Or(Compare(guard, KeyRange.Of(guard.Key)))],
        GuardKind.Compare => [Compare(guard, KeyRange.Of(guard.Key))],
        GuardKind.CompareRange when guard.Keys is var range =>
            [guard.Field == CompareField.Count ? Compare(guard, range) : StepCondition.Count(range, CompareOperator.Equal, 0).Or(Compare(guard, range))],
        _ => throw new UnreachableException($"A transaction with a range cannot have a guard of kind {guard.Kind}."),
    };

    private static IEnumerable<StepCondition> CompareRevisions(Guard guard, CompareOperator op) =>
        guard.Revisions.Select(revision => StepCondition.ModifyRevision(guard.Key, op, Signed(revision.Value)));

    private static StepCondition Compare(Guard guard, KeyRange range) => guard.Field switch
    {
        CompareField.CreateRevision => StepCondition.CreateRevision(range, guard.Operator, Signed(guard.Number)),
        CompareField.Revision => StepCondition.ModifyRevision(range, guard.Operator, Signed(guard.Number)),
        CompareField.Version => StepCondition.Version(range, guard.Operator, Signed(guard.Number)),
        CompareField.Count => StepCondition.Count(range, guard.Operator, Signed(guard.Number)),
        CompareField.Value => StepCondition.Value(range, guard.Operator, guard.Value),
        _ when guard.Operator == CompareOperator.Equal => StepCondition.LeaseIs(range, guard.Lease),

        // Only the low 64 bits of an id can be tested for inequality. They are random, so two leases practically never share them.
        _ => StepCondition.LeaseNumber(range, guard.Operator, unchecked((long)(guard.Lease?.Value ?? 0))),
    };

    // No revision or version reaches the largest signed number, so larger operands compare like it.
    private static long Signed(ulong number) => (long)Math.Min(number, long.MaxValue);
}
