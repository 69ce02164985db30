using Microsoft.Extensions.Logging;

namespace OrleansStore.Silo.Settings;

/// <summary>What the process runs with. All of it was checked, alone and together.</summary>
/// <param name="Datacenters">The datacenters of this process; at least one.</param>
/// <param name="LogLevel">The least level logged.</param>
/// <param name="MemoryLimitBytes">What the process may use; null for what the system grants.</param>
internal sealed record SiloSettings(IReadOnlyList<DatacenterSettings> Datacenters, LogLevel LogLevel, long? MemoryLimitBytes = null)
{
    /// <summary>How the log is written.</summary>
    public LogFormat LogFormat { get; init; } = LogFormat.Text;

    /// <summary>The web origins whose pages may call the store.</summary>
    public IReadOnlyList<string> CorsOrigins { get; init; } = [];

    /// <summary>The folder that holds a folder for each datacenter; null where the data are in databases.</summary>
    public string? DataDirectory { get; init; }
}
