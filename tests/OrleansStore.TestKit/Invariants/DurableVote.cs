namespace OrleansStore.TestKit.Invariants;

/// <summary>The hard state that a replica persists in addition to its log.</summary>
/// <param name="Term">Its term.</param>
/// <param name="Vote">The replica it voted for in that term, or <see cref="ReplicaId.None"/> if it has not voted.</param>
public readonly record struct DurableVote(Term Term, ReplicaId Vote);
