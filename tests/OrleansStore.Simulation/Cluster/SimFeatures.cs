namespace OrleansStore.Simulation.Cluster;

/// <summary>The product features and the conditions of a run. <see cref="FeatureDraw"/> draws each on its own.</summary>
[Flags]
internal enum SimFeatures : long
{
    None = 0,
    Files = 1L << 0,

    /// <summary>Backups are taken, verified, cancelled, deleted and restored.</summary>
    Backup = 1L << 1,
    Encryption = 1L << 2,
    Access = 1L << 3,

    /// <summary>The client library, the HTTP front, and watches.</summary>
    Http = 1L << 4,

    /// <summary>The records are in a keyspace whose replication policy keeps changing.</summary>
    Policies = 1L << 5,

    /// <summary>Keyspaces are created and deleted.</summary>
    Tenants = 1L << 6,

    /// <summary>Owners of locks and leases die while the leaders keep changing.</summary>
    Abandonment = 1L << 7,

    /// <summary>The memory budgets are so small that nearly everything is in tables.</summary>
    Tables = 1L << 8,

    /// <summary>The work keyspace doubles until it has eight buckets, and other keyspaces once.</summary>
    Splits = 1L << 9,

    /// <summary>The work keyspace has the policy of local reads, so its followers hold read leases.</summary>
    LocalReads = 1L << 10,
    Locks = 1L << 11,
    Leases = 1L << 12,

    /// <summary>Transactions over several buckets.</summary>
    Transactions = 1L << 13,

    /// <summary>Reads after a position, and reads with a bound on their age.</summary>
    Sessions = 1L << 14,

    /// <summary>Many records are written at once, listed in pages, and ended together.</summary>
    Bulk = 1L << 15,

    /// <summary>Those records have megabytes together.</summary>
    LargeValues = 1L << 16,

    /// <summary>The operator adds, drains, resumes, loses, removes and moves silos.</summary>
    Silos = 1L << 17,

    /// <summary>The operator adds, drains, resumes, replaces and removes datacenters.</summary>
    Datacenters = 1L << 18,

    /// <summary>The operator issues the smaller commands, for buckets, disks, locks and users.</summary>
    Maintenance = 1L << 19,

    /// <summary>The first release founds the store, and processes switch between it and the present one.</summary>
    Upgrades = 1L << 20,

    /// <summary>The policies also have one or two voters, so that a bucket cannot lose any.</summary>
    FewVoters = 1L << 21,

    /// <summary>The store is founded with one datacenter. Without any of these four, it has three.</summary>
    OneDatacenter = 1L << 22,
    TwoDatacenters = 1L << 23,
    FourDatacenters = 1L << 24,
    FiveDatacenters = 1L << 25,

    /// <summary>The round trip is so long that followers commit and read for the callers of their datacenter.</summary>
    Distant = 1L << 26,

    /// <summary>The disks are small and unequal, and other programs fill some of them for good.</summary>
    SmallDisks = 1L << 27,

    /// <summary>An append carries one entry.</summary>
    SingleEntries = 1L << 28,

    /// <summary>Clients give up waiting for writes while these are under way.</summary>
    ImpatientClients = 1L << 29,

    /// <summary>A process that crashed is back before the leases of leaders have ended, and its links with it.</summary>
    ReturnsAtOnce = 1L << 30,

    /// <summary>Damage to files is that of writes to the wrong place, not flipped bits.</summary>
    MisdirectedWrites = 1L << 31,

    /// <summary>Sleeping buckets leave memory at once or within seconds.</summary>
    EarlyUnload = 1L << 32,

    /// <summary>Machines run out of memory for a few seconds now and then.</summary>
    MemoryShort = 1L << 33,

    /// <summary>Wall clocks jump, and differ by more than the datacenters allow for.</summary>
    ClocksDiffer = 1L << 34,

    /// <summary>A wall clock that jumps is days off until it is set right; only one at a time, so that the others form a majority.</summary>
    ClockDaysOff = 1L << 35,

    /// <summary>All wall clocks are an hour fast until faults have come for a while, so that buckets are ahead of the time from then on.</summary>
    ClocksFastAtFirst = 1L << 36,

    /// <summary>Clocks drift further than leases allow for. Reads under a lease may then be stale, and nothing else may happen.</summary>
    DriftBeyondBound = 1L << 37,

    /// <summary>Buckets remember requests so briefly that they forget some.</summary>
    ShortRetention = 1L << 38,

    /// <summary>Documents contend for unique values and are queried, while indexes are added, rebuilt and dropped.</summary>
    Indexes = 1L << 39,

    /// <summary>Workers in all datacenters claim, complete, fail and abandon jobs, while an operator cancels and retries some.</summary>
    Jobs = 1L << 40,
}
