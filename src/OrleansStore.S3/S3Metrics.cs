using System.Diagnostics.Metrics;
using System.Globalization;
using OrleansStore.S3.Exchanges;

namespace OrleansStore.S3;

/// <summary>The instruments of the S3 front. The HTTP API serves them at <c>/metrics</c>.</summary>
internal sealed class S3Metrics : IDisposable
{
    private readonly Counter<long> _requests;
    private readonly Histogram<double> _durations;
    private readonly Counter<long> _received;
    private readonly Counter<long> _sent;

    public S3Metrics(string datacenter, Func<long> inFlight)
    {
        Meter = new Meter("OrleansStore.S3", version: null, tags: [new("datacenter", datacenter)]);
        _requests = Meter.CreateCounter<long>("orleansstore.s3.requests", "{request}", "S3 requests answered, by operation and status.");
        _durations = Meter.CreateHistogram<double>("orleansstore.s3.request.duration", "s", "Time from the request headers to the end of the response.");
        Meter.CreateObservableUpDownCounter("orleansstore.s3.in_flight", inFlight, "{request}", "S3 requests in progress.");
        _received = Meter.CreateCounter<long>("orleansstore.s3.received", "By", "Bytes of request bodies.");
        _sent = Meter.CreateCounter<long>("orleansstore.s3.sent", "By", "Bytes of objects sent.");
    }

    public Meter Meter { get; }

    /// <param name="operation">The name of the operation.</param>
    /// <param name="status">The HTTP status.</param>
    /// <param name="elapsed">The duration of the request.</param>
    /// <param name="exchange">The request; null if it was refused before it was authenticated.</param>
    public void End(string operation, int status, TimeSpan elapsed, S3Exchange? exchange)
    {
        var label = new KeyValuePair<string, object?>("operation", operation);
        _requests.Add(1, label, new("status", status.ToString(CultureInfo.InvariantCulture)));
        _durations.Record(elapsed.TotalSeconds, label);
        _received.Add(exchange?.ReceivedBytes ?? 0);
        _sent.Add(exchange?.SentBytes ?? 0);
    }

    public void Dispose() => Meter.Dispose();
}
