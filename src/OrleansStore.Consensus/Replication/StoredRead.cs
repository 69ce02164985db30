namespace OrleansStore.Consensus.Replication;

/// <summary>A leader's request to read committed entries that have left its memory.</summary>
/// <param name="Member">The member that needs them.</param>
/// <param name="Previous">The index before the first entry.</param>
/// <param name="PreviousTerm">The term at that index; null if it must be read too.</param>
/// <param name="Last">The last entry to read at most. It equals <paramref name="Previous"/> if only the term is needed.</param>
internal readonly record struct StoredRead(ReplicaId Member, LogIndex Previous, Term? PreviousTerm, LogIndex Last);
