namespace OrleansStore.Verification.Linearizability;

/// <summary>The result of a search.</summary>
/// <param name="Verdict">The verdict.</param>
/// <param name="Order">An order that explains all responses if there is one; otherwise the longest valid partial order.</param>
/// <param name="Stuck">If there is no valid order, the steps of which one had to come next.</param>
/// <param name="StepsTried">The number of steps tried.</param>
internal sealed record SearchOutcome(LinearizabilityVerdict Verdict, IReadOnlyList<Step> Order, IReadOnlyList<Step> Stuck, long StepsTried);
