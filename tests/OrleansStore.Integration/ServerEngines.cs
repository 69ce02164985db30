namespace OrleansStore.Integration;

/// <summary>Lets one test run on both engines. Each change runs it on Orleans, the default engine, and its embedded variant is a long test.</summary>
internal static class ServerEngines
{
    /// <summary>Starts three processes with an empty store and waits until they are ready.</summary>
    /// <param name="engine">The engine of the processes.</param>
    /// <param name="flags">Returns further flags for the datacenter of a name.</param>
    public static async Task<ProcessGroup> StartAsync(this ServerEngine engine, Func<string, string>? flags = null) =>
        engine == ServerEngine.Orleans ? await OrleansProcesses.StartAsync(flags) : await Cluster.StartAsync(flags);
}
