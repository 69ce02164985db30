using OrleansStore.Verification.Linearizability;

namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>The result of checking a recorded history. Immutable.</summary>
/// <param name="Linearizability">The verdict over all parts.</param>
/// <param name="Operations">How many operations were checked.</param>
/// <param name="Parts">The number of independent parts that the history was split into.</param>
/// <param name="Undecided">The number of parts whose search was abandoned.</param>
/// <param name="Counterexample">The counterexample of one part that is not linearizable, or null if there is none.</param>
/// <param name="LostWrites">One sentence for each acknowledged write that is missing at the end, at most <see cref="MaxSentences"/>.</param>
public sealed record HistoryVerdict(
    LinearizabilityVerdict Linearizability, int Operations, int Parts, int Undecided, Counterexample? Counterexample, IReadOnlyList<string> LostWrites)
{
    /// <summary>The maximum number of messages kept for each kind of violation.</summary>
    public const int MaxSentences = 20;
}
