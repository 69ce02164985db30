namespace OrleansStore.Extensions;

/// <summary>Selects what <see cref="StoreIntegrationExtensions"/> registers beside a client.</summary>
/// <remarks>The names are those of Aspire's integrations.</remarks>
public sealed class StoreIntegrationSettings
{
    /// <summary>The connection string. The default is the one with the client's name in the section <c>ConnectionStrings</c>.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>The key that the health check reads, by default <c>health</c>. It need not exist, but the application needs the right to read it.</summary>
    public string HealthCheckKey { get; set; } = "health";

    /// <summary>Whether to leave out the health check.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether to leave out the traces. All clients share one source, so they are recorded if any client enables them.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>Whether to leave out the metrics. All clients share one meter, so they are collected if any client enables them.</summary>
    public bool DisableMetrics { get; set; }
}
