using System.Diagnostics.Metrics;
using System.Globalization;

namespace OrleansStore.Consul.Calls;

/// <summary>The instruments of the Consul front. The HTTP API serves them at <c>/metrics</c>.</summary>
internal sealed class ConsulMetrics : IDisposable
{
    private readonly Counter<long> _requests;
    private readonly Histogram<double> _durations;
    private readonly UpDownCounter<long> _blocked;
    private readonly Counter<long> _wakeups;

    public ConsulMetrics(string datacenter)
    {
        Meter = new Meter("OrleansStore.Consul", version: null, tags: [new("datacenter", datacenter)]);
        _requests = Meter.CreateCounter<long>("orleansstore.consul.requests", "{request}", "Consul requests answered, by route and status.");
        _durations = Meter.CreateHistogram<double>("orleansstore.consul.request.duration", "s", "Time to answer a Consul request that does not block.");
        _blocked = Meter.CreateUpDownCounter<long>("orleansstore.consul.blocked", "{request}", "Blocking queries that wait for a change.");
        _wakeups = Meter.CreateCounter<long>("orleansstore.consul.wakeups", "{request}", "Times that a change made a blocking query read again.");
    }

    public Meter Meter { get; }

    /// <param name="route">The name of the route.</param>
    /// <param name="status">The HTTP status.</param>
    /// <param name="elapsed">The duration of the request; null for a blocking query.</param>
    public void Answered(string route, int status, TimeSpan? elapsed)
    {
        var label = new KeyValuePair<string, object?>("route", route);
        _requests.Add(1, label, new("status", status.ToString(CultureInfo.InvariantCulture)));
        if (elapsed is { } duration)
        {
            _durations.Record(duration.TotalSeconds, label);
        }
    }

    public void BeginWait() => _blocked.Add(1);

    public void EndWait(bool isWoken)
    {
        _blocked.Add(-1);
        _wakeups.Add(isWoken ? 1 : 0);
    }

    public void Dispose() => Meter.Dispose();
}
