namespace OrleansStore.Datacenters.Identity;

/// <summary>The decision about a database that may lack acknowledged writes.</summary>
internal enum SuspectDatabaseVerdict
{
    /// <summary>Stay silent until more datacenters have answered.</summary>
    Wait = 1,

    /// <summary>Use the data. They are known to be complete.</summary>
    Continue = 2,

    /// <summary>Use the data and warn that the last writes may be missing. Too few trusted datacenters are left to replace them.</summary>
    ContinueWithWarning = 3,

    /// <summary>Discard the data and copy them from the other datacenters.</summary>
    JoinAnew = 4,
}
