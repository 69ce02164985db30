using System.Diagnostics.Metrics;
using Grpc.Core;

namespace OrleansStore.Etcd.Calls;

/// <summary>The instruments of the etcd front.</summary>
internal sealed class EtcdMetrics : IDisposable
{
    private readonly Counter<long> _requests;
    private readonly Histogram<double> _durations;
    private long _watches;

    public EtcdMetrics(string datacenter)
    {
        Meter = new Meter("OrleansStore.Etcd", version: null, tags: [new("datacenter", datacenter)]);
        _requests = Meter.CreateCounter<long>("orleansstore.etcd.requests", "{request}", "Calls of etcd clients that have ended, by method and gRPC code.");
        _durations = Meter.CreateHistogram<double>("orleansstore.etcd.request.duration", "s", "The duration of calls, except streams, locks and campaigns.");
        Meter.CreateObservableUpDownCounter("orleansstore.etcd.watches", () => Volatile.Read(ref _watches), "{watch}", "Open watches of etcd clients.");
    }

    public Meter Meter { get; }

    public void ObserveInFlight(Func<long> count) =>
        Meter.CreateObservableUpDownCounter("orleansstore.etcd.in_flight", count, "{request}", "Calls and streams in progress.");

    /// <param name="method">The name of the method.</param>
    /// <param name="code">How the call ended.</param>
    /// <param name="elapsed">Its duration; null if that depends on other clients.</param>
    public void End(string method, StatusCode code, TimeSpan? elapsed)
    {
        var label = new KeyValuePair<string, object?>("method", method);
        _requests.Add(1, label, new("code", Enum.GetName(code)));
        if (elapsed is { } duration)
        {
            _durations.Record(duration.TotalSeconds, label);
        }
    }

    public void CountWatches(int change) => Interlocked.Add(ref _watches, change);

    public void Dispose() => Meter.Dispose();
}
