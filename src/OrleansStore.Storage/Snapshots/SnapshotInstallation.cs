using OrleansStore.Consensus;

namespace OrleansStore.Storage.Snapshots;

/// <summary>
/// Completes an installation that crashed after a received snapshot became durable and before the log was reset to it (Raft section 7, InstallSnapshot rules 6
/// and 7).
/// </summary>
internal static class SnapshotInstallation
{
    /// <summary>Whether the log holds the snapshot's last entry, so that the later entries can be kept.</summary>
    public static bool Agrees(LogState state, SnapshotMetadata snapshot)
    {
        if (snapshot.Index <= state.CompactedTo.Index)
        {
            return true;
        }

        return snapshot.Index <= state.LastIndex && state.Entries[(int)(snapshot.Index - state.Entries[0].Index)].Term == snapshot.Term;
    }

    /// <summary>Returns the hard state to use after the snapshot is installed.</summary>
    public static HardState Raise(HardState state, SnapshotMetadata snapshot)
    {
        // The snapshot holds committed state. If its term is higher than the stored one, the replica saw that term but never persisted it, so it cannot have
        // voted in it.
        state = snapshot.Term > state.Term ? new HardState(snapshot.Term, ReplicaId.None, snapshot.Index) : state;
        return state with { Commit = snapshot.Index > state.Commit ? snapshot.Index : state.Commit };
    }
}
