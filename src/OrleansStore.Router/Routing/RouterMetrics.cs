using System.Diagnostics.Metrics;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing;

/// <summary>The metrics of a router.</summary>
internal sealed class RouterMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Router";

    private readonly KeyValuePair<string, object?> _datacenter;
    private readonly Meter _meter;
    private readonly Counter<long> _requests;
    private readonly Counter<long> _retries;
    private readonly Counter<long> _redirects;
    private readonly Counter<long> _relays;
    private readonly Counter<long> _followerCommits;
    private readonly Counter<long> _followerReads;
    private readonly Counter<long> _unknownOutcomes;
    private readonly Counter<long> _sessions;
    private readonly Histogram<double> _duration;
    private long _hops;

    /// <summary>Creates the instruments.</summary>
    /// <param name="datacenter">A tag of every measurement: one process may hold several routers.</param>
    /// <param name="admission">Counts the running and waiting requests.</param>
    /// <param name="readiness">Reads whether the datacenter should get requests.</param>
    /// <param name="indexes">The collections that need an operator.</param>
    /// <param name="queues">The figures of the queues.</param>
    public RouterMetrics(string datacenter, FairGate admission, Func<Readiness> readiness, IndexTroubles indexes, QueueGauges queues)
    {
        _datacenter = new KeyValuePair<string, object?>("datacenter", datacenter);
        _meter = new Meter(MeterName);
        _requests = _meter.CreateCounter<long>("orleansstore.router.requests", "{request}", "Completed requests, by operation and status.");
        _retries = _meter.CreateCounter<long>("orleansstore.router.retries", "{copy}", "Attempts that had to be repeated, by verdict.");
        _redirects = _meter.CreateCounter<long>("orleansstore.router.redirects", "{copy}", "Attempts that reached a replica that is not the leader.");
        _meter.CreateObservableCounter(
            "orleansstore.router.hops", () => new Measurement<long>(Interlocked.Read(ref _hops), _datacenter), "{copy}", "Attempts that went to another silo.");
        _relays = _meter.CreateCounter<long>("orleansstore.router.relays", "{copy}", "Attempts that were relayed through a third datacenter.");
        _followerCommits = _meter.CreateCounter<long>(
            "orleansstore.router.follower_commits", "{request}", "Writes and votes that a follower in this datacenter answered before the leader.");
        _followerReads = _meter.CreateCounter<long>(
            "orleansstore.router.follower_reads", "{request}", "Linearizable reads of one bucket that a follower in this datacenter answered.");
        _unknownOutcomes = _meter.CreateCounter<long>("orleansstore.router.unknown_outcomes", "{request}", "Writes that ended with an unknown outcome.");
        _sessions = _meter.CreateCounter<long>("orleansstore.router.sessions", "{session}", "Sessions opened.");
        _duration = _meter.CreateHistogram<double>("orleansstore.router.duration", "s", "The duration of requests, by operation.");
        _meter.CreateObservableGauge(
            "orleansstore.router.in_flight", () => new Measurement<int>(admission.Running, _datacenter), "{request}", "Requests in progress.");
        _meter.CreateObservableGauge(
            "orleansstore.admission.waiting",
            () => admission.List().GroupBy(static flow => flow.Keyspace).Select(flows => new Measurement<int>(
                flows.Sum(static flow => flow.Waiting), _datacenter, new KeyValuePair<string, object?>("keyspace", flows.Key))),
            "{request}",
            "Requests that wait for their turn, by keyspace.");
        _meter.CreateObservableCounter(
            "orleansstore.admission.refused", () => new Measurement<long>(admission.Refused, _datacenter), "{request}", "Requests refused as throttled.");
        _meter.CreateObservableGauge(
            "orleansstore.datacenter.ready", () => new Measurement<int>(readiness().IsReady ? 1 : 0, _datacenter), null,
            "Whether the datacenter should get requests: 1 or 0, as /health/ready reports.");
        _meter.CreateObservableGauge(
            "orleansstore.datacenter.reasons",
            () => readiness().Reasons.GroupBy(static reason => (reason.Code, reason.IsBlocking)).Select(group => new Measurement<int>(
                group.Count(), _datacenter, new KeyValuePair<string, object?>("code", group.Key.Code),
                new KeyValuePair<string, object?>("blocking", group.Key.IsBlocking))),
            "{reason}",
            "Reasons why the datacenter is not ready, and warnings, by code.");
        _meter.CreateObservableGauge(
            "orleansstore.indexes.troubled",
            () => indexes.Count().Select(each => new Measurement<int>(each.Count, _datacenter, new("keyspace", each.Keyspace), new("state", each.State))),
            "{collection}",
            "Collections with an index that has failed, or whose work has stalled, by keyspace and state.");
        queues.AddTo(_meter, _datacenter);
    }

    /// <summary>The requests of callers, without those that the store makes itself.</summary>
    public RequestTotals Totals { get; } = new();

    /// <summary>Counts the end of a request.</summary>
    /// <param name="operation">The name of the operation.</param>
    /// <param name="status">The name of its status.</param>
    /// <param name="duration">From the call to its answer.</param>
    public void CountRequest(string operation, string status, TimeSpan duration)
    {
        var tag = new KeyValuePair<string, object?>("operation", operation);
        _requests.Add(1, _datacenter, tag, new KeyValuePair<string, object?>("status", status));
        _duration.Record(duration.TotalSeconds, _datacenter, tag);
        if (status == nameof(WriteStatus.OutcomeUnknown))
        {
            _unknownOutcomes.Add(1, _datacenter);
        }
    }

    public void CountRetry(AttemptVerdict verdict)
    {
        _retries.Add(1, _datacenter, new KeyValuePair<string, object?>("verdict", verdict.ToString()));
        if (verdict == AttemptVerdict.NotLeader)
        {
            _redirects.Add(1, _datacenter);
        }
    }

    public void CountHop() => Interlocked.Increment(ref _hops);

    public void CountRelay() => _relays.Add(1, _datacenter);

    public void CountFollowerCommit() => _followerCommits.Add(1, _datacenter);

    public void CountFollowerRead() => _followerReads.Add(1, _datacenter);

    public void CountSession() => _sessions.Add(1, _datacenter);

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
