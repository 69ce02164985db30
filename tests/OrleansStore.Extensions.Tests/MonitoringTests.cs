using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Integration")]
public sealed class MonitoringTests : StoreTest
{
    [Fact]
    public async Task HealthCheck_FollowsTheStore()
    {
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(Patient)).Status);
        Assert.Contains("KeyspaceNotFound", (await CheckAsync($"{Patient};Keyspace=missing")).Description);

        Store.Disconnect();

        var entry = await CheckAsync(Impatient);
        Assert.Equal(HealthStatus.Degraded, entry.Status);
        Assert.IsType<StoreException>(entry.Exception);
    }

    [Fact]
    public async Task OpenTelemetry_ExportsSpansAndMetrics()
    {
        List<Activity> spans = [];
        List<Metric> metrics = [];
        using var request = new Activity("request").Start();
        request.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        using (Sdk.CreateTracerProviderBuilder().AddOrleansStoreInstrumentation().AddInMemoryExporter(spans).Build())
        using (Sdk.CreateMeterProviderBuilder().AddOrleansStoreInstrumentation().AddInMemoryExporter(metrics).Build())
        {
            await PutAsync("a", "1");
        }

        // Tests that run at the same time add spans of their own.
        Assert.Equal("orleansstore", spans.ToArray().First(span => span.TraceId == request.TraceId).GetTagItem("db.system.name"));
        Assert.Contains(metrics, metric => metric.Name == "orleansstore.client.request.duration");
    }

    private async Task<HealthReportEntry> CheckAsync(string connectionString)
    {
        var services = Services(connectionString, services => services.AddHealthChecks().AddOrleansStore(failureStatus: HealthStatus.Degraded));
        return (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["orleansstore"];
    }
}
