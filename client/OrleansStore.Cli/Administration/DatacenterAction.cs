namespace OrleansStore.Cli.Administration;

/// <summary>The actions of <c>ostore datacenter</c>.</summary>
internal enum DatacenterAction
{
    /// <summary>Lists the datacenters.</summary>
    List = 1,

    /// <summary>Adds a datacenter.</summary>
    Add = 2,

    /// <summary>Moves the buckets of a datacenter to the others.</summary>
    Drain = 3,

    /// <summary>Undoes a drain.</summary>
    Resume = 4,

    /// <summary>Removes a drained datacenter.</summary>
    Remove = 5,

    /// <summary>Reports whether a datacenter can be stopped safely.</summary>
    OkToStop = 6,

    /// <summary>Changes the weight or region of a datacenter.</summary>
    Set = 7,
}
