namespace OrleansStore.Buckets.Replicas;

/// <summary>A client request to a bucket. Immutable.</summary>
/// <param name="Deadline">When the client stops waiting, by the clock of this process. A request whose time is up is dropped before it is proposed.</param>
public abstract record BucketRequest(MonotonicTime Deadline)
{
    /// <summary>
    /// The index that a replica must apply before it answers an eventual read, so that the client never sees an older state than before.
    /// <see cref="LogIndex.None"/> for no requirement.
    /// </summary>
    public LogIndex After { get; init; }

    /// <summary>
    /// Whether the keyspace has exhausted its quota, so that the bucket rejects writes that make it larger. The bucket decides, because only it can distinguish
    /// a retry from a new write.
    /// </summary>
    public bool IsOverQuota { get; init; }

    /// <summary>As <see cref="IsOverQuota"/>, for the quota on the size of files. It is set only on requests that use files.</summary>
    internal bool IsOverFileQuota { get; init; }

    /// <summary>The number of splits that the sender assumes for the bucket. A replica with another number refuses the request like a follower.</summary>
    internal byte Splits { get; init; }

    /// <summary>
    /// The silo of the replica next to the caller, which answers even if it is a follower. A write goes both to that replica, which only waits for its entry,
    /// and to the leader. It is unset below feature level 4.
    /// </summary>
    internal DatacenterId Nearby { get; init; }

    /// <summary>The silo that has forwarded a conditional write or a vote; none for a caller in this silo. The receiver sets it.</summary>
    internal DatacenterId Sender { get; init; }

    /// <summary>Whether this is a read that a replica serves from its own state, without its leader.</summary>
    internal bool IsLocalRead => this is ReadRequest { Consistency: not ReadConsistency.Linearizable }
        or PageRequest { Scan.Consistency: not ReadConsistency.Linearizable } or QueryRequest { MayBeStale: true };
}
