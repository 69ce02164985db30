namespace OrleansStore.Simulation;

/// <summary>What runs do has grown with time. A seed that is kept because it once failed runs as it did then: in a later edition the same seed is another run.</summary>
internal enum SimEdition
{
    /// <summary>Five clients that never rest.</summary>
    Steady = 1,

    /// <summary>Clients as <see cref="SimPace"/> draws them.</summary>
    Paced = 2,

    /// <summary>Also the faults from <see cref="SimFaultKind.Congestion"/> on, keys in every bucket, 500 operations at least, wall clocks that are set right at times, and a quorum that must do without the others at the end.</summary>
    Whole = 3,

    /// <summary>Also records that expire.</summary>
    Expiring = 4,

    /// <summary>Also wall clocks that are days off for a while, or were an hour fast at first.</summary>
    WrongClocks = 5,

    /// <summary>Also buckets that sleep in memory, for a moment or for long, and processes whose memory is short at times.</summary>
    Resting = 6,

    /// <summary>Also datacenters that are replaced one after the other, and data that are lost as soon as the last datacenter that lost them says ready.</summary>
    Replacing = 7,

    /// <summary>Also disks that are full everywhere at a time.</summary>
    FullDisks = 8,

    /// <summary>Also memory that is used up, in one process or in all, and a quorum with room that must do without the others at the end.</summary>
    FullMemory = 9,

    /// <summary>Also locks, and writes that they protect.</summary>
    Locks = 10,

    /// <summary>Also transactions with two branches, which read and count.</summary>
    Branching = 11,

    /// <summary>Also leases over all buckets; in every other run wall clocks differ by less than a second.</summary>
    Leases = 12,

    /// <summary>Also reads of the past, and deletions by prefix.</summary>
    Past = 13,

    /// <summary>Also topologies that change: buckets move between five datacenters.</summary>
    Moving = 14,

    /// <summary>Also transactions over several buckets.</summary>
    Transfers = 15,

    /// <summary>Also reads from replicas nearby.</summary>
    Nearby = 16,

    /// <summary>Also questions for the outcome of such transactions while they are under way, and writes of one key between them.</summary>
    Interfering = 17,

    /// <summary>Also keyspaces that come and go.</summary>
    Keyspaces = 18,

    /// <summary>Also runs whose whole work is in a keyspace whose policy changes, and transactions over keyspaces of which one is deleted.</summary>
    Policies = 19,

    /// <summary>Also watches of the keyspaces that are deleted and created again.</summary>
    WatchedKeyspaces = 20,

    /// <summary>Also, in every eighth run, clients that cancel or die while leaders change every second (<see cref="SimAbandonment"/>).</summary>
    Abandoning = 21,
}
