namespace OrleansStore.Verification.Linearizability;

/// <summary>The result of a check.</summary>
/// <param name="Verdict">Not linearizable if any component is not; otherwise undecided if the search of any component reached its limit.</param>
/// <param name="Operations">The number of checked operations, which excludes those without effect.</param>
/// <param name="Components">The number of independent components in the history.</param>
/// <param name="StepsTried">The total number of search steps.</param>
/// <param name="Counterexample">A counterexample from the first non-linearizable component; null if there is no such component.</param>
public sealed record LinearizabilityReport(LinearizabilityVerdict Verdict, int Operations, int Components, long StepsTried, Counterexample? Counterexample);
