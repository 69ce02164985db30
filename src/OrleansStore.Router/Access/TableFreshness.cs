namespace OrleansStore.Service.Access;

/// <summary>How far a process can rely on its table of users, roles and credentials.</summary>
internal enum TableFreshness
{
    /// <summary>The table was confirmed within <see cref="AccessControl.MaxTableAge"/>.</summary>
    Fresh = 1,

    /// <summary>The table is older, but within the grace period. Requests that need no other datacenter are still served.</summary>
    InGrace = 2,

    /// <summary>The grace period is over, or the process has not loaded the table since it started.</summary>
    Stale = 3,
}
