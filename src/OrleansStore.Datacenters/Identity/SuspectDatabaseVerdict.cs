namespace OrleansStore.Datacenters.Identity;

/// <summary>The decision about a database that may lack acknowledged writes.</summary>
internal enum SuspectDatabaseVerdict
{
    /// <summary>Stay silent until more datacenters have answered, or an operator accepts the database.</summary>
    Wait = 1,

    /// <summary>Use the data. They are known to be complete.</summary>
    Continue = 2,

    /// <summary>Discard the data and copy them from the other datacenters.</summary>
    JoinAnew = 3,
}
