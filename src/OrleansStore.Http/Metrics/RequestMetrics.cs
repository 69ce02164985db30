using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.Http.Metrics;

/// <summary>The facade's own instruments, under the meter <c>OrleansStore.Http</c> with the datacenter as its tag.</summary>
internal sealed class RequestMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Http";

    private const string OtherMethod = "OTHER";

    private const int StatusCount = 600;

    private readonly Meter _meter;
    private readonly Counter<long> _requests;
    private readonly Histogram<double> _durations;
    private readonly string[] _statusTexts = [.. Enumerable.Range(0, StatusCount).Select(i => i.ToString(CultureInfo.InvariantCulture))];

    /// <summary>Creates the instruments.</summary>
    /// <param name="facade">The facade that answers.</param>
    /// <param name="inFlight">Gives the number of requests under way.</param>
    public RequestMetrics(FacadeContext facade, Func<long> inFlight)
    {
        var (bodies, answers, requests) = (facade.Bodies, facade.Answers, facade.Requests);
        _meter = new Meter(MeterName, version: null, tags: [new("datacenter", facade.Store.Datacenter)]);
        _requests = _meter.CreateCounter<long>("orleansstore.http.requests", "{request}", "Requests answered, by route, method and status.");
        _durations = _meter.CreateHistogram<double>("orleansstore.http.request.duration", "s", "Time from the request headers to the response.");
        _ = _meter.CreateObservableUpDownCounter("orleansstore.http.in_flight", inFlight, "{request}", "Requests in progress.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.http.throttled", () => requests.Refused, "{request}", "Requests refused at the limit of concurrent requests.");
        _ = _meter.CreateObservableUpDownCounter("orleansstore.http.body", () => bodies.Used, "By", "Bytes of request bodies held.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.http.body.given_up", () => bodies.Evicted, "{request}", "Slow uploads evicted to free memory for faster ones.");
        _ = _meter.CreateObservableUpDownCounter(
            "orleansstore.http.answer", () => answers.Used, "By", "Bytes of responses and events that clients of any front have not read yet.");
        _ = _meter.CreateObservableUpDownCounter(
            "orleansstore.http.answer.waiting", () => answers.Waiting, "{request}", "Responses and watch events that wait for memory.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.http.answer.refused", () => answers.Refused, "{request}", "Answers refused because there was no memory for them.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.http.answer.shortened", () => answers.Shortened, "{request}", "Pages that ended early because their clients read slowly.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.http.answer.stalled", () => answers.Stalled, "{request}", "Clients disconnected because they stopped reading.");
    }

    /// <summary>The meter, for the instruments of other parts of the facade.</summary>
    public Meter Meter => _meter;

    /// <summary>Counts an answer.</summary>
    public void Answered(Exchange exchange, int status)
    {
        var route = new KeyValuePair<string, object?>("route", exchange.Route.Template);
        var method = new KeyValuePair<string, object?>("method", MethodOf(exchange.Method));
        _requests.Add(1, route, method, new("status", status is >= 0 and < StatusCount ? _statusTexts[status] : OtherMethod));
        _durations.Record(exchange.Elapsed.TotalSeconds, route, method);
    }

    public void Dispose() => _meter.Dispose();

    // Clients can send arbitrary methods, which must not create arbitrary series.
    private static string MethodOf(string method) =>
        HttpMethods.IsGet(method) ? HttpMethods.Get
        : HttpMethods.IsPut(method) ? HttpMethods.Put
        : HttpMethods.IsPost(method) ? HttpMethods.Post
        : HttpMethods.IsPatch(method) ? HttpMethods.Patch
        : HttpMethods.IsDelete(method) ? HttpMethods.Delete
        : HttpMethods.IsHead(method) ? HttpMethods.Head
        : OtherMethod;
}
