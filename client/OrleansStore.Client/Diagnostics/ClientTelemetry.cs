using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace OrleansStore.Client.Diagnostics;

/// <summary>The client's activity source and meter, both named <see cref="Name"/>. No tag contains a key or a value.</summary>
internal sealed class ClientTelemetry : IDisposable
{
    public const string Name = "OrleansStore.Client";

    private readonly ActivitySource _source = new(Name);
    private readonly Meter _meter = new(Name);
    private readonly Histogram<double> _duration;
    private readonly UpDownCounter<long> _inFlight;
    private readonly Counter<long> _retries;
    private readonly Counter<long> _failovers;

    public ClientTelemetry()
    {
        _duration = _meter.CreateHistogram<double>(
            "orleansstore.client.request.duration", "s", "The duration of a call, including its retries.");
        _inFlight = _meter.CreateUpDownCounter<long>("orleansstore.client.requests.in_flight", "{request}", "Calls in progress.");
        _retries = _meter.CreateCounter<long>("orleansstore.client.retries", "{retry}", "Attempts after the first attempt of a call.");
        _failovers = _meter.CreateCounter<long>("orleansstore.client.failovers", "{failover}", "Retries that went to a different endpoint.");
    }

    /// <summary>Begins a call.</summary>
    /// <returns>Null if tracing is off.</returns>
    public Activity? Start(string operation, string keyspace)
    {
        if (_inFlight.Enabled)
        {
            _inFlight.Add(1, new KeyValuePair<string, object?>("operation", operation));
        }

        // Build the name only if there is a listener.
        return _source.HasListeners()
            ? _source.StartActivity($"orleansstore {operation}", ActivityKind.Client)?.SetTag("db.system.name", "orleansstore")
                .SetTag("db.operation.name", operation).SetTag("db.namespace", keyspace)
            : null;
    }

    public void CountRetry(string operation, bool isFailover)
    {
        _retries.Add(1, new KeyValuePair<string, object?>("operation", operation));
        if (isFailover)
        {
            _failovers.Add(1, new KeyValuePair<string, object?>("operation", operation));
        }
    }

    /// <summary>Ends a call.</summary>
    /// <param name="activity">The result of <see cref="Start"/>.</param>
    /// <param name="operation">The name of the operation.</param>
    /// <param name="outcome">One of the values of <c>CallOutcomes</c>.</param>
    /// <param name="attempts">The number of attempts.</param>
    /// <param name="elapsed">How long it took.</param>
    public void End(Activity? activity, string operation, string outcome, int attempts, TimeSpan elapsed)
    {
        if (_inFlight.Enabled)
        {
            _inFlight.Add(-1, new KeyValuePair<string, object?>("operation", operation));
        }

        if (_duration.Enabled)
        {
            _duration.Record(
                elapsed.TotalSeconds, new KeyValuePair<string, object?>("operation", operation), new KeyValuePair<string, object?>("outcome", outcome));
        }

        if (activity is not null)
        {
            activity.SetTag("orleansstore.outcome", outcome).SetTag("orleansstore.copies", attempts);
            activity.SetStatus(outcome == CallOutcomes.Answered ? ActivityStatusCode.Ok : ActivityStatusCode.Error);
            activity.Dispose();
        }
    }

    public void Dispose()
    {
        _source.Dispose();
        _meter.Dispose();
    }
}
