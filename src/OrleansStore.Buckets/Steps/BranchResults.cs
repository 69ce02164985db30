using System.Collections.Immutable;

namespace OrleansStore.Buckets.Steps;

/// <summary>Converts the results of a plan into those of the operations from which it was decoded.</summary>
internal static class BranchResults
{
    public static OperationOutcome[] OutcomesOf(ImmutableArray<Operation> branch, ImmutableArray<OrderedStepResult> results)
    {
        var outcomes = new OperationOutcome[branch.Length];
        for (var i = 0; i < outcomes.Length; i++)
        {
            outcomes[i] = OutcomeOf(branch[i], results[i]);
        }

        return outcomes;
    }

    public static OperationOutcome OutcomeOf(Operation step, OrderedStepResult result) => step.Kind switch
    {
        OperationKind.Put => result.Outcome == StepOutcome.Created ? OperationOutcome.Created : OperationOutcome.Replaced,
        OperationKind.Lock => result.Outcome == StepOutcome.Created ? OperationOutcome.Created : OperationOutcome.Waiting,
        OperationKind.Delete => result.Count > 0 ? OperationOutcome.Deleted : OperationOutcome.Missing,
        OperationKind.DeleteRange => OperationOutcome.RangeDeleted,
        OperationKind.Increment => OperationOutcome.Incremented,
        _ => OperationOutcome.Read,
    };

    public static ImmutableArray<StepResult> DataOf(ImmutableArray<Operation> branch, ImmutableArray<OrderedStepResult> results)
    {
        var data = ImmutableArray.CreateBuilder<StepResult>(branch.Length);
        for (var i = 0; i < branch.Length; i++)
        {
            data.Add(DataOf(branch[i], results[i]));
        }

        return data.MoveToImmutable();
    }

    public static StepResult DataOf(Operation step, OrderedStepResult result) => step switch
    {
        _ when result.IsFailure => new StepResult { IsCompacted = true },
        { IsCount: true } or { Kind: OperationKind.Increment or OperationKind.DeleteRange } => new() { Number = result.Count, HasMore = result.HasMore },
        { IsRead: true } => new StepResult { Records = result.Records, HasMore = result.HasMore },
        _ => default,
    };
}
