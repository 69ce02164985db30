using System.Collections.Immutable;

namespace OrleansStore.Buckets.Steps;

/// <summary>The steps that an <see cref="Evaluation"/> performs. Every stored form of a transaction decodes to a plan.</summary>
/// <param name="Steps">The steps, in order.</param>
/// <param name="MayOverlap">
/// Whether several steps may change one key. Such a plan shares its revision with no expiration, and its puts keep the lock index of a record.
/// </param>
/// <param name="HasSideEffects">Whether it changes files or system records, from which other changes follow.</param>
internal readonly record struct Plan(ImmutableArray<PlanStep> Steps, bool MayOverlap, bool HasSideEffects)
{
    public static Plan Of(OrderedTransaction transaction) => new(Decode(transaction.Steps), MayOverlap: true, HasSideEffects: false);

    /// <summary>Decodes the branch that the guards of a transaction have chosen. Each operation becomes one step.</summary>
    public static Plan Of(Transaction transaction, ImmutableArray<Operation> branch) => new(
        ImmutableArray.CreateRange(branch, Decode, transaction.UsesRanges),
        MayOverlap: transaction.UsesRanges,
        HasSideEffects: branch.Any(static step => !step.IsRead && (step.Key.Namespace == NamespaceId.System || step.Key.Namespace.BelongsToFiles)));

    private static PlanStep Decode(Operation step, bool usesRanges) => step.Kind switch
    {
        OperationKind.Put => new PlanStep.Put(step, step.UpperFlags),
        OperationKind.Increment => new PlanStep.Increment(step),
        OperationKind.Delete => new PlanStep.Delete(step),
        OperationKind.DeleteRange when step.Range is null => new PlanStep.DeletePage(step.Keys, step.Limit, ExpiresOverdue: !usesRanges),
        OperationKind.DeleteRange => new PlanStep.DeleteRange(step.Keys),
        OperationKind.Lock => new PlanStep.TakeLock(step),
        _ when usesRanges => new PlanStep.Read(step.Keys, new RangeQuery { Limit = step.Limit, CountOnly = step.IsCount }, SeesChanges: false),
        _ => new PlanStep.ReadPage(step.Keys, step.Kind == OperationKind.Get ? 1 : step.Limit),
    };

    private static ImmutableArray<PlanStep> Decode(ImmutableArray<OrderedStep> steps) => ImmutableArray.CreateRange(steps, static step =>
    {
        PlanStep decoded = step.Kind switch
        {
            OrderedStepKind.Put => new PlanStep.Put(step.Write!, step.UpperFlags, step.Options, step.Lease),
            OrderedStepKind.Delete => new PlanStep.DeleteRange(step.Range, (step.Options & PutOptions.ReturnPrevious) != 0),
            OrderedStepKind.Read => new PlanStep.Read(step.Range, step.Query, SeesChanges: true),
            OrderedStepKind.If => new PlanStep.Branch(step.Conditions, Decode(step.Then), Decode(step.Otherwise)),
            OrderedStepKind.EndLease => new PlanStep.EndLease(step.Lease!.Value),
            OrderedStepKind.EndLeasesOf => new PlanStep.EndLeasesOf(step.Range),
            OrderedStepKind.Compact => new PlanStep.Compact(step.Revision),
            OrderedStepKind.LiftRevision => new PlanStep.LiftRevision(step.Revision),
            _ => new PlanStep.Check(),
        };
        decoded.Requires = step.Requires;
        return decoded;
    });
}
