using System.Net;
using Microsoft.Extensions.Logging;
using OrleansStore.Http;

namespace OrleansStore.Silo.Settings;

/// <summary>The settings of the process, validated individually and in combination.</summary>
/// <param name="Datacenters">The datacenters of this process; at least one.</param>
/// <param name="LogLevel">The minimum log level.</param>
/// <param name="MemoryLimitBytes">The memory limit of the process, or null to use the limit of the system.</param>
internal sealed record SiloSettings(IReadOnlyList<DatacenterSettings> Datacenters, LogLevel LogLevel, long? MemoryLimitBytes = null)
{
    /// <summary>How the log is written.</summary>
    public LogFormat LogFormat { get; init; } = LogFormat.Text;

    /// <summary>The web origins whose pages may call the store.</summary>
    public IReadOnlyList<string> CorsOrigins { get; init; } = [];

    /// <summary>The host names under which the store is served while access control is not on.</summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];

    /// <summary>The networks that the HTTP and TCP checks of services may call.</summary>
    public IReadOnlyList<IPNetwork> CheckNetworks { get; init; } = [];

    /// <summary>The OpenID Connect issuers whose tokens the store accepts.</summary>
    public (OpenIdOptions? Default, IReadOnlyList<OpenIdOptions> Others) OpenId { get; init; } = (null, []);

    /// <summary>Where traces are exported; null if tracing is off.</summary>
    public TracingSettings? Tracing { get; init; }

    /// <summary>The folder that holds a folder for each datacenter; null where the data are in databases.</summary>
    public string? DataDirectory { get; init; }
}
