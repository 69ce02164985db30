namespace OrleansStore.Consensus.Replication;

/// <summary>How a leader sends to one follower.</summary>
public enum ProgressState
{
    /// <summary>The follower's last matching index is unknown. The leader sends one append at a time and waits for the response.</summary>
    Probe = 1,

    /// <summary>The follower's log is known to match: appends are pipelined within the window.</summary>
    Replicate = 2,

    /// <summary>The follower needs compacted entries. A snapshot is in flight, and appends are paused.</summary>
    Snapshot = 3,
}
