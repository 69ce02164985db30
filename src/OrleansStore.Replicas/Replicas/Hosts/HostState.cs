namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The activation state of a bucket.</summary>
internal enum HostState
{
    /// <summary>Not in memory: it costs nothing.</summary>
    Inactive = 1,

    /// <summary>In line for activation, or being loaded.</summary>
    Activating = 2,

    /// <summary>In memory.</summary>
    Active = 3,

    /// <summary>Stopped by corruption or a bug. It neither votes nor serves until the process is restarted.</summary>
    Failed = 4,
}
