namespace OrleansStore.Consensus;

/// <summary>The acknowledgement that a driver passes to the core once the writes of a <see cref="Ready"/> are durable.</summary>
/// <param name="Term">The term in which the write was issued. An acknowledgement from an earlier term marks no entries as durable, because they may have been
/// overwritten and appended again since.</param>
/// <param name="LastEntry">The last entry of the log when the write was issued; default if the whole log was already durable.</param>
/// <param name="SnapshotIndex">The index of the installed snapshot; 0 if no snapshot was installed.</param>
public readonly record struct AppendAcknowledgement(Term Term, EntryId LastEntry, LogIndex SnapshotIndex)
{
    /// <summary>Whether it covers more than the hard state.</summary>
    public bool CoversLog => LastEntry.Index != LogIndex.None || SnapshotIndex != LogIndex.None;
}
