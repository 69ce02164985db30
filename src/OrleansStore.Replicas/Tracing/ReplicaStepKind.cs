namespace OrleansStore.Service.Tracing;

/// <summary>A step of a request in a replica. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum ReplicaStepKind : byte
{
    /// <summary>The request waits in the mailbox, for the turn of its bucket or until the replica is loaded.</summary>
    Queue = 1,

    /// <summary>The replica answers without a log entry: a read, a refusal, or a remembered result.</summary>
    Execute = 2,

    /// <summary>The leader checks the write and appends it to its log. This includes waiting for an election or a locked key.</summary>
    Propose = 3,

    /// <summary>The entry waits until it is durable in the leader and in a majority.</summary>
    Commit = 4,

    /// <summary>Part of <see cref="Commit"/>: the leader writes the entry to its disk.</summary>
    Sync = 5,

    /// <summary>Part of <see cref="Commit"/>: a follower receives the entry, writes it to its disk, and acknowledges it.</summary>
    Replicate = 6,

    /// <summary>The leader applies the committed entries.</summary>
    Apply = 7,
}
