namespace OrleansStore.Consensus;

/// <summary>
/// Identifies an entry across all logs of a group. Two logs that hold an entry with this term and index are identical up to that entry (Log Matching, Raft
/// section 5.3).
/// </summary>
/// <param name="Term">The entry's term.</param>
/// <param name="Index">The entry's index.</param>
public readonly record struct EntryId(Term Term, LogIndex Index)
{
    /// <summary>Term and index as <c>term/index</c>.</summary>
    public override string ToString() => $"{Term}/{Index}";
}
