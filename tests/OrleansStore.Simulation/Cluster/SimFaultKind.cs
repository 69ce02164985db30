namespace OrleansStore.Simulation.Cluster;

/// <summary>What can go wrong, besides what goes wrong all the time: loss, copies, delays and reordering of messages, slow disks, clocks that drift.</summary>
internal enum SimFaultKind
{
    /// <summary>A process dies, with more or less of what was not synced.</summary>
    Crash,

    /// <summary>All of them do, as when power fails everywhere.</summary>
    CrashAll,

    /// <summary>A process stands still, longer than leases and election timeouts.</summary>
    Pause,

    /// <summary>A process is stopped in good order and started again.</summary>
    Restart,

    /// <summary>A datacenter is cut off, in both directions or in one.</summary>
    Isolation,

    /// <summary>Two datacenters do not see each other; both see the others.</summary>
    BrokenPair,

    /// <summary>One direction between two datacenters is lost.</summary>
    OneWayCut,

    /// <summary>Links break one by one and heal in another order.</summary>
    Swizzle,

    /// <summary>A wall clock jumps, forwards or backwards.</summary>
    ClockJump,

    /// <summary>A disk answers nothing for seconds.</summary>
    DiskStall,

    /// <summary>A disk is full but for less than the reserve, for a while; at times all disks are.</summary>
    DiskFull,

    /// <summary>A write or a sync fails; the machine is restarted later.</summary>
    DiskFailure,

    /// <summary>A folder is lost. The datacenter joins anew, as another incarnation.</summary>
    Wipe,

    /// <summary>
    /// A bit of an old log segment or of a snapshot flips, and the process is restarted. If it finds the damage, it joins anew. In some runs sectors, or
    /// all, of such a file are those of another one: a write went to the wrong place.
    /// </summary>
    BitFlip,

    /// <summary>
    /// What goes to and from a datacenter, or comes from it, has to pass through a thin line, and queues up.
    /// </summary>
    Congestion,

    /// <summary>The datacenters are parted into two groups that do not see each other.</summary>
    Partition,

    /// <summary>A datacenter hears that its clock is off: it must not lead until that is over, and hands over what it leads.</summary>
    ClockOff,

    /// <summary>
    /// All datacenters are replaced by new ones with empty disks, one after the other, each as soon as those that are there say that it may go.
    /// </summary>
    Replacement,

    /// <summary>The memory of a process is used up for a while; at times that of all.</summary>
    MemoryFull,

    /// <summary>All connections of a datacenter are reset.</summary>
    ConnectionReset,

    /// <summary>The connections for snapshots and blocks carry nothing in one direction, while the control connection works.</summary>
    BulkCut,

    /// <summary>Each operation of a disk takes up to 400 ms.</summary>
    SlowDisk,

    /// <summary>A machine, or all machines of its datacenter, stay down for many seconds, often until the faults end.</summary>
    Outage,

    /// <summary>A silo that has a sibling is gone for good, with its disk. The operator has to get rid of it.</summary>
    Destruction,

    /// <summary>Other programs fill a small disk to about its reserve. That lasts beyond the faults if its datacenter has another silo.</summary>
    Crowding,

    /// <summary>A table is missing or has a flipped bit, and the process is restarted.</summary>
    TableDamage,

    /// <summary>A disk answers nothing for so long that its silo reports it.</summary>
    HungDisk,

    /// <summary>The lines of a datacenter fail for two seconds in every five.</summary>
    Flap,

    /// <summary>One direction between two datacenters is lost for many seconds.</summary>
    LastingCut,
}
