using System.Diagnostics;
using OrleansStore.Placement;

namespace OrleansStore.Service.Tracing;

/// <summary>The spans of a request that a replica of this process has answered.</summary>
/// <param name="Caller">The span of the router.</param>
/// <param name="Timings">The measurements.</param>
/// <param name="EndedAt">When the replica answered.</param>
/// <param name="Bucket">The bucket of the replica.</param>
/// <param name="Local">The datacenter of the replica.</param>
/// <param name="Topology">Names the datacenters.</param>
internal sealed record ReplicaSpans(
    ActivityContext Caller, ReplicaTimings Timings, DateTimeOffset EndedAt, BucketId Bucket, DatacenterId Local, Topology Topology)
{
    /// <summary>Passes the spans to the listeners. Call it outside the turn of a bucket, which a slow or failing listener must not affect.</summary>
    public void Export()
    {
        var start = EndedAt - Timings.Total;
        var parent = new ActivityContext(Caller.TraceId, Caller.SpanId, ActivityTraceFlags.Recorded, isRemote: Caller.IsRemote);
        if (StoreActivities.Start("replica", ActivityKind.Server, parent, start) is not { } replica)
        {
            return;
        }

        replica.SetTag(StoreActivities.DatacenterTag, Topology.NameOf(Local)).SetTag(StoreActivities.BucketTag, Bucket.Number);
        var last = replica;
        foreach (var step in Timings.Steps)
        {
            if (StoreActivities.Start(step.Name, ActivityKind.Internal, (step.IsPartOfCommit ? last : replica).Context, start + step.Start) is { } span)
            {
                span.SetTag(StoreActivities.PeerTag, step.Kind == ReplicaStepKind.Replicate ? Topology.NameOf(step.Datacenter) : null);
                StoreActivities.Stop(span, step.Duration);
                last = step.IsPartOfCommit ? last : span;
            }
        }

        StoreActivities.Stop(replica, Timings.Total);
    }
}
