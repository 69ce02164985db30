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

/// <summary>Posts requests to the replicas of this process, and returns the replies to their callers. Safe for concurrent use.</summary>
internal sealed class RequestPoster(
    HostTable hosts, PendingCalls calls, PeerMessenger messenger, SiloTopology topology, TurnScheduler scheduler, SiloClock clock)
{
    /// <summary>Posts the request of a call that waits in <see cref="PendingCalls"/>.</summary>
    /// <returns>False if this process has no working replica of the bucket.</returns>
    public bool TryPostLocal(BucketId bucket, ulong id, BucketRequest request, ActivityContext? caller, bool isInActor = false) =>
        TryPost(DatacenterId.None, bucket, id, request, caller, isInActor);

    /// <summary>Posts a request that came over a link, and sends its reply back.</summary>
    /// <returns>False if this process has no working replica of the bucket.</returns>
    public bool TryPostForwarded(DatacenterId from, ForwardedRequest forwarded) =>
        TryPost(from, forwarded.Bucket, forwarded.CorrelationId, forwarded.Request, forwarded.Trace, isInActor: false);

    private bool TryPost(DatacenterId link, BucketId bucket, ulong id, BucketRequest request, in ActivityContext? caller, bool isInActor)
    {
        if (hosts.GetOrAddForRequest(bucket) is not { State: not HostState.Failed } host)
        {
            return false;
        }

        var now = clock.Now;
        if (link != DatacenterId.None && request is WriteRequest { Transaction: { Guards.IsEmpty: false } or { Ordered: not null } } or PartRequest)
        {
            request = request with { Sender = link };
        }

        var posted = new Posted(this, link, bucket, id, request, now) { Trace = caller is { } span ? ReplicaTrace.Start(span, bucket, now) : null };
        if (!host.Inbox.TryAdd(posted, isInActor))
        {
            Return(posted, ToResult(Refusals.Throttled(request)));
        }

        return true;
    }

    private void Return(Posted request, in CallResult result)
    {
        if (request.Link == DatacenterId.None)
        {
            calls.Complete(topology.Local, request.Id, result);
        }
        else
        {
            messenger.TrySendReply(request.Link, request.Id, request.Bucket, result);
            result.Reply.Reservation?.Dispose();
        }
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

    /// <summary>A request with its return address. Its link is <see cref="DatacenterId.None"/> if the caller is in this process.</summary>
    private sealed record Posted(RequestPoster Poster, DatacenterId Link, BucketId Bucket, ulong Id, BucketRequest Content, MonotonicTime QueuedAt)
        : HostInput.Request(Content, QueuedAt)
    {
        public override void Reply(in BucketReply reply) => Poster.Return(this, Poster.ToResult(reply, Trace));
    }
}
