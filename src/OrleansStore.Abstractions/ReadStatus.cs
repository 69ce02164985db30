namespace OrleansStore;

/// <summary>The status of a read. The values are part of the wire format: they are append-only, and 0 is never valid.</summary>
public enum ReadStatus : byte
{
    /// <summary>The read was served.</summary>
    Found = 1,

    /// <summary>The read was served, and there is no record.</summary>
    NotFound = 2,

    /// <summary>The replica is not the leader, and a linearizable read needs the leader.</summary>
    NotLeader = 3,

    /// <summary>No leader with a quorum, or no replica at all, could be reached in time.</summary>
    Unavailable = 4,

    /// <summary>A limit was reached. Retry after a delay.</summary>
    Throttled = 5,

    /// <summary>The history does not reach back to the requested revision or time.</summary>
    Compacted = 6,

    /// <summary>The bucket has not reached the requested revision yet.</summary>
    NotReached = 7,
}
