using System.Diagnostics.Metrics;

namespace OrleansStore.Datacenters.Links;

/// <summary>The meter <c>OrleansStore.Links</c>. All instruments are observable, so nothing is recorded per payload.</summary>
internal sealed class LinkMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Links";

    private readonly Meter _meter = new(MeterName);
    private readonly string _own;
    private readonly Func<PeerLink[]> _links;

    public LinkMetrics(string own, Func<PeerLink[]> links)
    {
        _own = own;
        _links = links;
        _meter.CreateObservableGauge(
            "orleansstore.links.state", () => Observe(link => (int?)link.State), description: "The state of the link: 1 down, 2 up, 3 refused.");
        _meter.CreateObservableGauge(
            "orleansstore.links.round_trip", () => Observe(link => link.Status.RoundTrip?.TotalSeconds), "s", "The last measured round trip of a heartbeat.");
        _meter.CreateObservableGauge(
            "orleansstore.links.skew", () => Observe(link => link.Status.Skew?.TotalSeconds), "s", "The peer's wall clock minus the local one.");
        _meter.CreateObservableGauge(
            "orleansstore.links.queued", () => Observe(link => (long?)link.Status.QueuedBytes), "By", "Bytes waiting to be sent.");
        _meter.CreateObservableCounter(
            "orleansstore.links.refused", () => Observe(link => (long?)link.Traffic.Refused), "{payload}", "Payloads rejected because the queue was full.");
        _meter.CreateObservableCounter("orleansstore.links.sent", () => Observe(link => (long?)link.Traffic.Sent), "By", "Bytes sent.");
        _meter.CreateObservableCounter(
            "orleansstore.links.batches", () => Observe(link => (long?)link.Traffic.Batches), "{batch}", "Batches of messages sent.");
        _meter.CreateObservableCounter("orleansstore.links.received", () => Observe(link => (long?)link.Traffic.Received), "By", "Bytes received.");
        _meter.CreateObservableCounter(
            "orleansstore.links.connects", () => Observe(link => (long?)link.Traffic.Connects), "{connect}",
            "The number of times that both connections of the link were established.");
    }

    public void Dispose() => _meter.Dispose();

    private IEnumerable<Measurement<T>> Observe<T>(Func<PeerLink, T?> read)
        where T : struct
    {
        foreach (var link in _links())
        {
            if (read(link) is { } value)
            {
                yield return new Measurement<T>(
                    value, new KeyValuePair<string, object?>("datacenter", _own), new KeyValuePair<string, object?>("peer", link.Peer.Name));
            }
        }
    }
}
