namespace OrleansStore;

/// <summary>The memory usage of a process. All values are 0 if unknown, as for other datacenters.</summary>
/// <param name="UsedBytes">The bytes in use after the last full garbage collection; not negative.</param>
/// <param name="LimitBytes">The bytes that the process may use; not negative.</param>
public readonly record struct MemoryUsage(long UsedBytes, long LimitBytes);
