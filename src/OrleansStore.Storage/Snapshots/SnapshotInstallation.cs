using OrleansStore.Consensus;

namespace OrleansStore.Storage.Snapshots;

/// <summary>
/// Completes an installation that crashed after a received snapshot became durable and before the log was reset to it (Raft section 7, InstallSnapshot rules 6
/// and 7).
/// </summary>
internal static class SnapshotInstallation
{
    /// <summary>Whether the log holds the snapshot's last entry, so that the later entries can be kept.</summary>
    public static async ValueTask<bool> AgreesAsync(LogState state, SnapshotMetadata snapshot, IReplicaLog log, CancellationToken cancellationToken)
    {
        if (snapshot.Index <= state.CompactedTo.Index)
        {
            return true;
        }

        if (snapshot.Index > state.LastIndex)
        {
            return false;
        }

        var entries = state.UnreadLast is null ? state.Entries : await log.ReadEntriesAsync(snapshot.Index, snapshot.Index.Next, 0, cancellationToken);
        return entries.Count > 0
            ? entries[(int)(snapshot.Index - entries[0].Index)].Term == snapshot.Term
            : throw new StoreException(ErrorCode.WriterFenced, $"A newer writer has changed the log of bucket {log.Bucket} in the meantime.");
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
