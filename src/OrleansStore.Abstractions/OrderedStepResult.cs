using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The result of an <see cref="OrderedStep"/>. Immutable.</summary>
/// <param name="Outcome">The effect of the step, or the reason it failed.</param>
internal sealed record OrderedStepResult(StepOutcome Outcome)
{
    public bool IsFailure => Outcome >= StepOutcome.ConditionFailed;

    /// <summary>The number of records that a read found before filters and limit, or that a deletion removed; or the index of a false condition.</summary>
    public long Count { get; init; }

    /// <summary>Whether the limit of a read left out records.</summary>
    public bool HasMore { get; init; }

    /// <summary>Whether this step or an earlier one put or deleted a record.</summary>
    public bool SeesChanges { get; init; }

    /// <summary>The records that the step read, or the previous records of a change. Empty in a transaction that failed.</summary>
    public ImmutableArray<StoreRecord> Records { get; init; } = [];

    /// <summary>The results of the branch that was performed.</summary>
    public ImmutableArray<OrderedStepResult> Steps { get; init; } = [];

    public bool Equals(OrderedStepResult? other) =>
        other is not null && (Outcome, Count, HasMore, SeesChanges) == (other.Outcome, other.Count, other.HasMore, other.SeesChanges)
        && Records.SequenceEqual(other.Records) && Steps.SequenceEqual(other.Steps);

    public override int GetHashCode() => unchecked(((int)Outcome * 397) ^ (int)Count);

    /// <summary>Returns the result as a bucket remembers it.</summary>
    public OrderedStepResult WithoutRecords() =>
        this with { Records = [], Steps = ImmutableArray.CreateRange(Steps, static step => step.WithoutRecords()) };
}
