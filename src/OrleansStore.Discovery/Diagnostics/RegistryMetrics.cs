using System.Diagnostics.Metrics;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.Views;

namespace OrleansStore.Discovery.Diagnostics;

/// <summary>The instruments of the registry in one datacenter. The pipeline counts its requests.</summary>
internal sealed class RegistryMetrics : IDisposable
{
    private readonly Meter _meter;
    private readonly Counter<long> _probes;
    private readonly Counter<long> _deregistrations;
    private readonly UpDownCounter<long> _runners;

    public RegistryMetrics(string datacenter, RegistryView view, RegistryReader reader)
    {
        _meter = new Meter("OrleansStore.Discovery", version: null, tags: [new("datacenter", datacenter)]);
        _probes = _meter.CreateCounter<long>("orleansstore.discovery.probes", "{probe}", "HTTP and TCP checks that this process has run, by result.");
        _deregistrations = _meter.CreateCounter<long>(
            "orleansstore.discovery.deregistrations", "{instance}", "Instances that this process has deregistered because they stayed critical.");
        _runners = _meter.CreateUpDownCounter<long>("orleansstore.discovery.runners", "{runner}", "Datacenters whose checks this process runs.");
        _meter.CreateObservableGauge("orleansstore.discovery.waiting_queries", () => reader.Waiting, "{query}", "Queries that wait for a change.");
        _meter.CreateObservableGauge("orleansstore.discovery.instances", CountInstances, "{instance}", "Registered service instances, by status.");

        IEnumerable<Measurement<int>> CountInstances() => view.State.Nodes.Values
            .SelectMany(static node => node.Instances.Values.Select(node.EntryOf))
            .CountBy(static entry => entry.Status)
            .Select(static count => new Measurement<int>(count.Value, TagOf(count.Key)));
    }

    public void CountProbe(CheckStatus status) => _probes.Add(1, TagOf(status));

    public void CountDeregistration() => _deregistrations.Add(1);

    public void AddRunners(int count) => _runners.Add(count);

    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?> TagOf(CheckStatus status) => new("status", status.ToString().ToLowerInvariant());
}
