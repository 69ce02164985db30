namespace OrleansStore.Consensus;

/// <summary>A snapshot of the state machine, represented by its log position and a handle to its data. The core never reads the data.</summary>
/// <param name="Metadata">The log position; not empty.</param>
/// <param name="Handle">Identifies the data to the driver of this replica, and has no meaning on another replica. A driver that receives
/// <see cref="Messages.RaftMessageType.InstallSnapshot"/> streams the data first, then steps the message with its own handle.</param>
public sealed record RaftSnapshot(SnapshotMetadata Metadata, ulong Handle = 0);
