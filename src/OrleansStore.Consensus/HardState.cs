namespace OrleansStore.Consensus;

/// <summary>The state that a replica must persist in addition to its log (Raft, figure 2: persistent state).</summary>
/// <param name="Term">The latest term the replica has seen.</param>
/// <param name="Vote">The candidate it voted for in that term; <see cref="ReplicaId.None"/> if it has not voted.</param>
/// <param name="Commit">The commit index at the time of the write. It may lag: losing a write that only advances the commit index loses no data.</param>
public readonly record struct HardState(Term Term, ReplicaId Vote, LogIndex Commit)
{
    /// <summary>The hard state of a replica that has never run.</summary>
    public static readonly HardState Empty;
}
