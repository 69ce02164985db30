namespace OrleansStore.Consensus;

/// <summary>The result of a proposal.</summary>
/// <param name="Status">Whether the proposal was appended, forwarded or rejected.</param>
/// <param name="FirstEntry">The term and index of the proposal's first entry, if it was appended. The proposal takes effect if and only if the entry applied at
/// this index has this term.</param>
public readonly record struct ProposeResult(ProposeStatus Status, EntryId FirstEntry = default)
{
    /// <summary>Whether the entries are in the log of this replica.</summary>
    public bool IsAppended => Status is ProposeStatus.Appended or ProposeStatus.ConfigChangeRefused;
}
