namespace OrleansStore;

/// <summary>The replicas of a keyspace that serve linearizable reads without a round trip to another datacenter.</summary>
public enum ReadPolicy
{
    /// <summary>Only the leader. A read in another datacenter takes one round trip. This is the default.</summary>
    Leader = 1,

    /// <summary>Every replica that holds all records. In return, each write waits for the farthest of them.</summary>
    Local = 2,
}
