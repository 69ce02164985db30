namespace OrleansStore.Http;

/// <summary>The resources of the interface.</summary>
internal enum RouteId
{
    /// <summary>Everything else.</summary>
    Unknown = 0,

    /// <summary>One key.</summary>
    Key = 1,

    /// <summary>A range of keys.</summary>
    Scan = 2,

    /// <summary>Mini-transactions.</summary>
    Transaction = 3,

    /// <summary>Outcomes of writes.</summary>
    Outcomes = 4,

    /// <summary>The datacenter's view of the store.</summary>
    Status = 5,

    /// <summary>Whether the process is alive.</summary>
    Live = 6,

    /// <summary>Whether the store can serve.</summary>
    Ready = 7,

    /// <summary>Metrics.</summary>
    Metrics = 8,

    /// <summary>The description of the interface.</summary>
    OpenApi = 9,

    /// <summary>Whether the datacenter may be stopped.</summary>
    OkToStop = 10,

    /// <summary>Links to the other resources.</summary>
    Root = 11,

    /// <summary>A lock.</summary>
    Lock = 12,

    /// <summary>Keep-alives of a lock's holder.</summary>
    LockKeepAlive = 13,

    /// <summary>A stream of changes.</summary>
    Watch = 14,

    /// <summary>The releases that run the store, and the feature level of its data.</summary>
    Version = 15,

    /// <summary>Finalizes an upgrade.</summary>
    FinalizeVersion = 16,

    /// <summary>New leases.</summary>
    Leases = 17,

    /// <summary>A lease.</summary>
    Lease = 18,

    /// <summary>Keep-alives of one lease.</summary>
    LeaseKeepAlive = 19,

    /// <summary>The datacenters, and the progress of the bucket moves.</summary>
    Topology = 20,

    /// <summary>A change of a datacenter.</summary>
    DatacenterChange = 21,

    /// <summary>A change of the datacenters that was accepted.</summary>
    Operation = 22,

    /// <summary>Keep-alives of many leases.</summary>
    LeasesKeepAlive = 23,

    /// <summary>Where clients reach the datacenters.</summary>
    Endpoints = 24,

    /// <summary>The keyspaces.</summary>
    Keyspaces = 25,

    /// <summary>A keyspace.</summary>
    Keyspace = 26,

    /// <summary>Advances the revisions of a keyspace.</summary>
    AdvanceRevisions = 27,

    /// <summary>The list of locks.</summary>
    Locks = 28,
}
