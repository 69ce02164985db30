using System.Diagnostics;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Tracing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>Posts requests to the mailboxes of this process, and returns the replies to their callers. Safe for concurrent use.</summary>
internal sealed class RequestPoster(
    HostTable hosts, PendingCalls calls, PeerMessenger messenger, SiloTopology topology, TurnScheduler scheduler, SiloClock clock)
{
    /// <summary>Posts the request of a call that waits in <see cref="PendingCalls"/>.</summary>
    /// <returns>False if this process has no working replica of the bucket.</returns>
    public bool TryPostLocal(BucketId bucket, ulong id, BucketRequest request, ActivityContext? caller)
    {
        if (hosts.GetOrAddUnlessDeparted(bucket) is not { State: not HostState.Failed } host)
        {
            return false;
        }

        var trace = caller is { } span ? ReplicaTrace.Start(span, bucket, clock.Now) : null;
        if (!host.TryPost(new HostInput.Request(request, clock.Now, reply => calls.Complete(topology.Local, id, ToResult(reply, trace))) { Trace = trace }))
        {
            calls.Complete(topology.Local, id, ToResult(Refusals.Throttled(request)));
        }

        return true;
    }

    /// <summary>Posts a request that came over a link, and sends its reply back.</summary>
    /// <returns>False if this process has no working replica of the bucket.</returns>
    public bool TryPostForwarded(DatacenterId from, ForwardedRequest forwarded)
    {
        var (bucket, id) = (forwarded.Bucket, forwarded.CorrelationId);
        if (hosts.GetOrAddUnlessDeparted(bucket) is not { State: not HostState.Failed } host)
        {
            return false;
        }

        var trace = forwarded.Trace is { } caller ? ReplicaTrace.Start(caller, bucket, clock.Now) : null;
        if (!host.TryPost(
            new HostInput.Request(forwarded.Request, clock.Now, reply => messenger.TrySendReply(from, id, bucket, ToResult(reply, trace))) { Trace = trace }))
        {
            messenger.TrySendReply(from, id, bucket, ToResult(Refusals.Throttled(forwarded.Request)));
        }

        return true;
    }

    // A reply without an answer comes from a replica that failed while the request was under way.
    private static CallResult ToResult(in BucketReply reply) => reply.IsAnswer ? new CallResult(CallStatus.Answered, reply) : new CallResult(CallStatus.Lost);

    private CallResult ToResult(in BucketReply reply, ReplicaTrace? trace)
    {
        if (trace is null)
        {
            return ToResult(reply);
        }

        var timings = trace.Finish(reply.Applied, clock.Now);
        if (trace.IsSampled)
        {
            scheduler.Run(new ReplicaSpans(trace.Caller, timings, clock.Time.GetUtcNow(), trace.Bucket, topology.Local, topology.Placement.Topology).Export);
        }

        return ToResult(reply) with { Timings = trace.IsExplained ? timings : null };
    }
}
