namespace OrleansStore.Consensus.Reads;

/// <summary>The entries that a linearizable read under a lease must take into account.</summary>
/// <param name="Required">The index that must be applied before any read.</param>
/// <param name="Possible">The last entry that another replica may have applied. The read waits for it if an entry up to there could change its result.</param>
internal readonly record struct ReadBounds(LogIndex Required, LogIndex Possible);
