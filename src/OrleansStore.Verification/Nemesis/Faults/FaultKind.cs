namespace OrleansStore.Verification.Nemesis.Faults;

/// <summary>The faults that can be injected into a cluster under load.</summary>
public enum FaultKind
{
    /// <summary>The processes of one datacenter are killed with <c>kill -9</c> and restarted.</summary>
    Kill = 1,

    /// <summary>The processes of one datacenter are paused with SIGSTOP and later resumed.</summary>
    Stop = 2,

    /// <summary>One datacenter is cut off: its connections are reset and new ones refused.</summary>
    Partition = 3,

    /// <summary>All inbound or all outbound traffic of one datacenter is blocked. The other direction works, and no connection is reset.</summary>
    OneWay = 4,

    /// <summary>The link between two datacenters is blocked without a reset. Both can still reach the third.</summary>
    Pair = 5,

    /// <summary>All links of one datacenter are blocked without a reset.</summary>
    Blackhole = 6,

    /// <summary>The links of one datacenter alternate between blocked and open, for a few hundred milliseconds each.</summary>
    Stall = 7,

    /// <summary>The disk of the last datacenter, the only small one, is filled completely. The process rejects writes and keeps running.</summary>
    DiskFull = 8,

    /// <summary>All processes are killed at once with <c>kill -9</c> and restarted.</summary>
    AllKilled = 9,

    /// <summary>
    /// Each datacenter in turn is shut down gracefully and restarted without its data directory. Between replacements, the run waits only for the health
    /// endpoints.
    /// </summary>
    Replace = 10,

    /// <summary>Connections upload values and read scans at a few kilobytes a second, at every datacenter.</summary>
    SlowClients = 11,

    /// <summary>The processes are restarted one by one with a small heap. Records of the size of that heap are written, and are then deleted.</summary>
    MemoryFull = 12,

    /// <summary>
    /// Two datacenters join the store, and the original ones leave one by one. Another new datacenter replaces the last of them. No other fault is injected
    /// into such a cluster.
    /// </summary>
    Relocate = 13,

    /// <summary>Bytes are inverted in the block files of one datacenter, which keeps running.</summary>
    Flip = 14,

    /// <summary>One of several silos of a datacenter is killed with <c>kill -9</c> and restarted.</summary>
    KillSilo = 15,

    /// <summary>One of several silos of a datacenter is killed with <c>kill -9</c>, and restarted under its name without its data directory.</summary>
    WipeSilo = 16,

    /// <summary>A silo joins a datacenter and receives its share of the replicas.</summary>
    AddSilo = 17,

    /// <summary>The oldest silo of a datacenter is drained, removed and stopped.</summary>
    RemoveSilo = 18,

    /// <summary>The keyspaces double their buckets. Meanwhile, one datacenter is killed with <c>kill -9</c> and restarted.</summary>
    Split = 19,

    /// <summary>The file system of the last datacenter is frozen, so that its writes block. Its processes and links keep running.</summary>
    HungDisk = 20,

    /// <summary>The links of one datacenter are blocked for two seconds in every five, which is long enough for an election each time.</summary>
    Flap = 21,
}
