namespace OrleansStore.Service.Memory;

/// <summary>The memory pressure of a process, from lowest to highest.</summary>
public enum MemoryState
{
    /// <summary>There is enough free memory.</summary>
    Ample = 1,

    /// <summary>Data that can be reloaded from disk is dropped: hibernating buckets are unloaded, and logs are kept short.</summary>
    Scarce = 2,

    /// <summary>Writes that make the store larger are refused.</summary>
    Full = 3,

    /// <summary>
    /// Replicas also refuse data from their leaders that makes them larger. Otherwise the process would run out of memory again after each restart.
    /// </summary>
    Critical = 4,
}
