using OrleansStore.Indexes;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>What the reads of a plan have decided about one of the caller's steps.</summary>
/// <param name="IsOther">For a document: it has its literal key. For a job: the step changes nothing.</param>
/// <param name="Holder">The token of the waiting job that has kept a new one from being added; otherwise null.</param>
internal readonly record struct StepChoice(bool IsOther, string? Holder = null)
{
    /// <summary>Returns the operations of a step that all plans with this choice have, although the value of a patch differs. A job has none.</summary>
    public Operation[] OperationsOf(Operation step) => step.Role switch
    {
        StepRole.Record => [step],
        StepRole.NamedJob => [step.As(StepRole.Record)],
        StepRole.Job => [],
        _ when step.IsDeletion && DocumentIds.TwinOf(step.Key) is { } twin => [step.As(StepRole.Planned), step.WithKey(twin).As(StepRole.Planned)],
        _ => [step.WithKey(IsOther ? DocumentIds.TwinOf(step.Key)!.Value : step.Key).As(StepRole.Planned)],
    };
}
