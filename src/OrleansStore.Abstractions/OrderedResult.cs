using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The results of the steps of an <see cref="OrderedTransaction"/>, whether it was applied or a step failed. Immutable.</summary>
/// <param name="Steps">One result for each step that is not nested.</param>
internal sealed record OrderedResult(ImmutableArray<OrderedStepResult> Steps)
{
    /// <summary>Whether the transaction created the revision that its <see cref="WriteResult"/> reports.</summary>
    public bool HasChanged { get; init; }

    /// <summary>The revision below which reads of the past fail; <see cref="Revision.None"/> if no compaction has set one.</summary>
    public Revision CompactionMark { get; init; }

    /// <summary>Whether this is the result of a retry for which the history no longer has the records that the steps returned.</summary>
    public bool LacksRecords { get; init; }

    /// <summary>Returns the results of the steps that failed, in the order in which they were tried.</summary>
    public IEnumerable<OrderedStepResult> Failures() => FailuresOf(Steps);

    /// <summary>Returns the revision that a step saw: the new one from the first change on, and the previous one before.</summary>
    /// <param name="step">The result of the step.</param>
    /// <param name="final">The revision of the <see cref="WriteResult"/>.</param>
    public Revision RevisionOf(OrderedStepResult step, Revision final) => HasChanged && !step.SeesChanges ? new Revision(final.Value - 1) : final;

    public bool Equals(OrderedResult? other) =>
        other is not null && (HasChanged, CompactionMark, LacksRecords) == (other.HasChanged, other.CompactionMark, other.LacksRecords)
        && Steps.SequenceEqual(other.Steps);

    public override int GetHashCode() => Steps.Length;

    private static IEnumerable<OrderedStepResult> FailuresOf(ImmutableArray<OrderedStepResult> steps) =>
        steps.SelectMany(static step => step.IsFailure ? [step] : FailuresOf(step.Steps));
}
