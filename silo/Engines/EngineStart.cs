using Microsoft.Extensions.Logging;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Engines;

/// <summary>Starts the engine that the settings select.</summary>
internal static class EngineStart
{
    /// <summary>Starts the engine of one datacenter.</summary>
    /// <param name="settings">The validated settings of the datacenter.</param>
    /// <param name="callers">The resource limits for clients; not owned.</param>
    /// <param name="loggers">Where to log; not owned.</param>
    /// <param name="time">The clocks.</param>
    /// <exception cref="Exception">The engine could not start. The host maps the exception to an exit code.</exception>
    public static Task<IDatacenterEngine> RunAsync(
        DatacenterSettings settings, CallerLimits callers, ILoggerFactory loggers, TimeProvider time) => settings switch
    {
        EmbeddedSettings embedded => EmbeddedEngine.StartAsync(embedded, loggers, time),
        OrleansSettings orleans => OrleansEngine.StartAsync(orleans, callers, loggers, time),
        _ => throw new ArgumentException($"The settings of {settings.Datacenter} select an unknown engine."),
    };
}
