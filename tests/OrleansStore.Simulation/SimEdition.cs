namespace OrleansStore.Simulation;

/// <summary>The workloads and faults of a run. Each edition includes the one before it.</summary>
/// <remarks>
/// The same seed is a different run in another edition. An old edition stays only while <see cref="RegressionSeedTests"/> has a seed for it.
/// </remarks>
internal enum SimEdition
{
    /// <summary>Five clients that never pause. Tests that need a plain running store use this edition, too.</summary>
    Steady,

    /// <summary>Adds clients that pause, the faults from congestion to clock errors, keys in every bucket, and a final quorum check.</summary>
    Whole,

    /// <summary>Adds expiry, wrong clocks, replaced datacenters, full disks and memory, locks, branches, leases and reads of the past.</summary>
    Past,

    /// <summary>Adds topology changes: buckets move between five datacenters.</summary>
    Moving,

    /// <summary>Adds transactions over several buckets.</summary>
    Transfers,

    /// <summary>Adds reads from nearby replicas, outcome queries during transactions, and keyspaces that are created and deleted.</summary>
    Keyspaces,

    /// <summary>Adds policy changes, and transactions over several keyspaces.</summary>
    Policies,

    /// <summary>Everything that the simulation can do. Add new workloads and faults here.</summary>
    Current,
}
