namespace OrleansStore.Consensus;

/// <summary>One entry of a Raft log.</summary>
/// <param name="Term">The term in which a leader created the entry.</param>
/// <param name="Index">The position of the entry in the log.</param>
/// <param name="Type">Specifies how to interpret <paramref name="Data"/>.</param>
/// <param name="Data">The command, or an encoded <see cref="Membership.ConfigChange"/>. Empty in the no-op entry that a leader appends at the start of its
/// term. The bytes must not be modified after the entry is proposed.</param>
public readonly record struct Entry(Term Term, LogIndex Index, EntryType Type, ReadOnlyMemory<byte> Data)
{
    /// <summary>The bytes that size limits charge for an entry in addition to its data: term, index, type and length.</summary>
    public const int OverheadBytes = 24;

    /// <summary>The size of this entry for the purpose of size limits.</summary>
    public long SizeBytes => OverheadBytes + Data.Length;

    /// <summary>Term and index of this entry.</summary>
    public EntryId Id => new(Term, Index);
}
