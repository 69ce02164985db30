namespace OrleansStore.Simulation.Cluster;

/// <summary>The optional parts of the product that a run uses. Each brings a workload with its own check.</summary>
[Flags]
internal enum SimFeatures
{
    None = 0,
    Files = 1,
    Backup = 2,
    Encryption = 4,
    Access = 8,

    /// <summary>The client library, the HTTP front, and watches.</summary>
    Http = 16,

    /// <summary>The records are in a keyspace whose replication policy keeps changing.</summary>
    Policies = 32,

    /// <summary>Keyspaces are created and deleted.</summary>
    Tenants = 64,

    /// <summary>Owners of locks and leases die while the leaders keep changing.</summary>
    Abandonment = 128,

    /// <summary>The memory budgets are so small that nearly everything is in tables.</summary>
    Tables = 256,

    /// <summary>The work keyspace doubles twice, and other keyspaces once.</summary>
    Splits = 512,

    /// <summary>The work keyspace has the policy of local reads, so its followers hold read leases.</summary>
    LocalReads = 1024,
}
