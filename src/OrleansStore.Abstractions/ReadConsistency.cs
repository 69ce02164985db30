namespace OrleansStore;

/// <summary>The consistency level of a read. The values are part of the wire format: they are append-only, and 0 is never valid.</summary>
public enum ReadConsistency : byte
{
    /// <summary>The read sees every write that was acknowledged before the read began.</summary>
    Linearizable = 1,

    /// <summary>The local replica serves the read from its applied state.</summary>
    Eventual = 2,

    /// <summary>
    /// The local replica serves the read from its whole log, including entries that it does not know to be committed. If the other replicas are permanently
    /// lost, this is the only way to recover the last acknowledged writes. Otherwise the read may return writes that never commit.
    /// </summary>
    Uncommitted = 3,

    /// <summary>
    /// The local replica serves the read, which sees every acknowledged write older than the given maximum staleness. Between datacenters the bound is sent as
    /// a log index that the replica must have applied.
    /// </summary>
    Bounded = 4,
}
