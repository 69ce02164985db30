namespace OrleansStore.Cli.Commands;

/// <summary>What <c>ostore datacenter</c> can do.</summary>
internal enum DatacenterAction
{
    /// <summary>Tells which datacenters there are.</summary>
    List = 1,

    /// <summary>Takes another one in.</summary>
    Add = 2,

    /// <summary>Moves the buckets of one to the others.</summary>
    Drain = 3,

    /// <summary>Takes that back.</summary>
    Resume = 4,

    /// <summary>Takes a drained one out.</summary>
    Remove = 5,

    /// <summary>Tells whether one may be stopped.</summary>
    OkToStop = 6,

    /// <summary>Gives one another weight or region.</summary>
    Set = 7,
}
