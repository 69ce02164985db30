using System.Diagnostics;
using OrleansStore.Placement;

namespace OrleansStore.Service.Tracing;

/// <summary>
/// One step of a traced request in the process that received it. The step is exported if its trace is sampled, and kept as a <see cref="TimedHop"/> if the
/// caller asked for an explanation. A request that needs neither has no span.
/// </summary>
/// <remarks>Names and tags never contain a key, a value or a credential. Children may be started concurrently.</remarks>
internal sealed class TraceSpan
{
    /// <summary>The most spans of one request in this process. A scan or a long wait for a lock would otherwise have thousands.</summary>
    public const int MaxSpans = 256;

    private readonly Request _request;
    private readonly Activity? _activity;
    private readonly TimeSpan _start;
    private ActivityContext? _relayed;

    private TraceSpan(Request request, Activity? activity, TimedHop? hop, TimeSpan start) =>
        (_request, _activity, Hop, _start) = (request, activity, hop, start);

    /// <summary>This step and those below it; null unless the request is explained.</summary>
    public TimedHop? Hop { get; }

    /// <summary>The time since the request began.</summary>
    public TimeSpan Elapsed => _request.Elapsed;

    /// <summary>The context that a replica gets with a request of this step.</summary>
    public ActivityContext Context => _relayed ?? new(
        _activity?.TraceId ?? ActivityTraceId.CreateRandom(),
        _activity?.SpanId ?? ActivitySpanId.CreateRandom(),
        (_activity is null ? ActivityTraceFlags.None : ActivityTraceFlags.Recorded) | (Hop is null ? ActivityTraceFlags.None : ReplicaTrace.ReturnsTimings));

    /// <summary>Starts the first span of a request in this process. Returns null if the request is neither sampled nor explained.</summary>
    public static TraceSpan? StartRequest(string name, ActivityKind kind, ActivityContext parent, string datacenter, bool isExplained, TimeProvider time)
    {
        var request = new Request(time);
        var activity = StoreActivities.Start(name, kind, parent, request.StartedAt)?.SetTag(StoreActivities.DatacenterTag, datacenter);
        var hop = isExplained ? new TimedHop("server", TimeSpan.Zero, datacenter) : null;
        return activity is null && hop is null ? null : new TraceSpan(request, activity, hop, TimeSpan.Zero);
    }

    /// <summary>Returns a span that records nothing, and passes the context of another datacenter's router on to a replica.</summary>
    public static TraceSpan Relayed(ActivityContext caller, TimeProvider time) => new(new Request(time), null, null, TimeSpan.Zero) { _relayed = caller };

    /// <summary>Starts a step within this one. Returns null if the request already has <see cref="MaxSpans"/> spans.</summary>
    /// <param name="name">A fixed word.</param>
    /// <param name="detail">The description in an explanation.</param>
    /// <param name="kind">The kind of the exported span.</param>
    public TraceSpan? StartChild(string name, string detail, ActivityKind kind = ActivityKind.Internal)
    {
        if (!_request.TryCountSpan())
        {
            return null;
        }

        var start = Elapsed;
        var activity = _activity is null ? null : StoreActivities.Start(name, kind, _activity.Context, _request.StartedAt + start);
        return new TraceSpan(_request, activity, Hop?.Add(name, start, detail), start);
    }

    public TraceSpan SetTag(string name, object? value)
    {
        _activity?.SetTag(name, value);
        return this;
    }

    /// <summary>Adds the steps of the replica that has just answered to the explanation. The replica exports them itself.</summary>
    /// <remarks>The replica has another clock, so the request and the reply are assumed to have travelled equally long.</remarks>
    public void AddReplica(ReplicaTimings timings, DatacenterId datacenter, Topology topology)
    {
        if (Hop is null)
        {
            return;
        }

        var start = _start + TimeSpan.FromTicks(Math.Max(0, (Elapsed - _start - timings.Total).Ticks / 2));
        var replica = Hop.Add("replica", start, topology.NameOf(datacenter)).End(timings.Total);
        var last = replica;
        foreach (var step in timings.Steps)
        {
            var detail = step.IsPartOfCommit ? topology.NameOf(step.Datacenter) : "";
            var hop = (step.IsPartOfCommit ? last : replica).Add(step.Name, start + step.Start, detail).End(step.Duration);
            last = step.IsPartOfCommit ? last : hop;
        }
    }

    /// <summary>Ends the step.</summary>
    /// <param name="status">A fixed word for its result; null if a tag has it.</param>
    /// <param name="isError">Whether the store failed to serve the step. A missing key or a false condition is no error.</param>
    public void End(string? status, bool isError)
    {
        var duration = Elapsed - _start;
        Hop?.End(duration, status);
        if (_activity is not null)
        {
            _activity.SetTag(StoreActivities.StatusTag, status).SetStatus(isError ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
            StoreActivities.Stop(_activity, duration);
        }
    }

    /// <summary>The clock and the span count of one request. All times derive from one reading of the wall clock, so that its spans nest exactly.</summary>
    private sealed class Request(TimeProvider time)
    {
        private readonly long _started = time.GetTimestamp();
        private int _spans = 1;

        public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

        public TimeSpan Elapsed => time.GetElapsedTime(_started);

        public bool TryCountSpan() => Volatile.Read(ref _spans) < MaxSpans && Interlocked.Increment(ref _spans) <= MaxSpans;
    }
}
