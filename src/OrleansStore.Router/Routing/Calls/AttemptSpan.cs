using System.Diagnostics;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>The span of one attempt of a traced request. Disposing of it ends the span.</summary>
internal sealed class AttemptSpan(TraceSpan span, DatacenterId target, Topology topology) : IDisposable
{
    // Null if the caller gave up before the attempt ended.
    private AttemptVerdict? _verdict;

    public TraceSpan Span => span;

    /// <summary>Returns null if the request has too many spans.</summary>
    public static AttemptSpan? Start(TraceSpan parent, RoutePlan plan, RouteHop hop, DatacenterId local)
    {
        var (peer, relay) = (plan.Topology.NameOf(hop.Target), hop.Relay == DatacenterId.None ? null : plan.Topology.NameOf(hop.Relay));
        var detail = $"bucket {plan.Bucket.Number} in {peer}{(relay is null ? "" : $" through {relay}")}";
        var span = parent.StartChild(hop.Target == local ? "call" : "forward", detail, ActivityKind.Client)
            ?.SetTag(StoreActivities.BucketTag, plan.Bucket.Number).SetTag(StoreActivities.PeerTag, peer).SetTag(StoreActivities.RelayTag, relay);
        return span is null ? null : new AttemptSpan(span, hop.Target, plan.Topology);
    }

    public void Report(in CallResult result, AttemptVerdict verdict)
    {
        _verdict = verdict;
        if (result.Timings is { } timings)
        {
            span.AddReplica(timings, target, topology);
        }
    }

    public void Dispose() => span.End(
        _verdict == AttemptVerdict.Settled ? null : _verdict?.ToString() ?? "CallerGaveUp",
        isError: _verdict is AttemptVerdict.Lost or AttemptVerdict.NotServed);
}
