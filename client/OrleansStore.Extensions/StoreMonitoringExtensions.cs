using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using OrleansStore.Client;
using OrleansStore.Extensions.Health;

namespace OrleansStore.Extensions;

/// <summary>Adds the health check, the traces and the metrics of the client.</summary>
public static class StoreMonitoringExtensions
{
    private const string TelemetryName = "OrleansStore.Client";

    /// <summary>Adds a check that the <see cref="IStore"/> of the container serves a linearizable read within its timeout. It writes nothing.</summary>
    /// <param name="builder">The health checks.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="key">The key to read. It need not exist, but with access control the application needs the right to read it.</param>
    /// <param name="failureStatus">The status after a failure; null for <see cref="HealthStatus.Unhealthy"/>.</param>
    /// <param name="tags">The tags by which checks are selected.</param>
    /// <exception cref="ArgumentException">The key is empty or too long.</exception>
    public static IHealthChecksBuilder AddOrleansStore(
        this IHealthChecksBuilder builder,
        string name = "orleansstore",
        string key = "health",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var probe = StoreKey.FromText(key);
        return builder.Add(
            new HealthCheckRegistration(name, services => new StoreHealthCheck(services.GetRequiredService<IStore>(), probe), failureStatus, tags));
    }

    /// <summary>Records a span for each call of a client. Spans contain no keys or values.</summary>
    public static TracerProviderBuilder AddOrleansStoreInstrumentation(this TracerProviderBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddSource(TelemetryName, "OrleansStore.Queues");
    }

    /// <summary>Collects the durations, retries and failovers of the calls of all clients, and the metrics of Orleans streams and of queues.</summary>
    public static MeterProviderBuilder AddOrleansStoreInstrumentation(this MeterProviderBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddMeter(TelemetryName, "OrleansStore.Orleans", "OrleansStore.Queues");
    }
}
