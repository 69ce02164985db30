namespace OrleansStore.Consensus;

/// <summary>Provides the snapshot that the core sends to a follower that needs compacted entries.</summary>
public interface ISnapshotSource
{
    /// <summary>
    /// The newest durable snapshot. It is never older than the compaction point of the log. Null while no snapshot can be sent: the source must then produce
    /// one eventually, and the core asks again when the follower next responds.
    /// </summary>
    RaftSnapshot? Latest { get; }
}
