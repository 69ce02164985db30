using System.Runtime.CompilerServices;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Tracing;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>Serves or relays the requests that other processes forward to this one. Safe for concurrent use.</summary>
internal sealed class RequestReceiver(
    DatacenterId local, RequestPoster poster, ReplicaCaller caller, PendingCalls calls, PeerMessenger messenger, TurnScheduler scheduler, WorkGroup work,
    SiloClock clock, InvalidPayloads invalid)
{
    // The maximum number of relayed requests in flight (invariant "everything is bounded").
    private const int MaxRelaying = 4096;

    private int _relaying;

    /// <summary>Handles a request that came over a link.</summary>
    /// <remarks>
    /// Any epoch is accepted. The number of buckets never changes, so a bucket is the same in all epochs, and its leader answers (invariant "epochs only
    /// rise").
    /// </remarks>
    public void OnRequest(DatacenterId from, ForwardedRequest forwarded)
    {
        if (forwarded.Destination != DatacenterId.None && forwarded.Destination != local)
        {
            Relay(from, forwarded);
        }
        else if (work.IsStopping || !poster.TryPostForwarded(from, forwarded))
        {
            Refuse(from, forwarded);
        }
    }

    /// <summary>Replies that a request did not reach a replica.</summary>
    public void Refuse(DatacenterId from, ForwardedRequest forwarded) =>
        messenger.TrySendReply(from, forwarded.CorrelationId, forwarded.Bucket, new CallResult(CallStatus.NotSent));

    /// <summary>Executes a request that another process of this datacenter has sent to the actor of a bucket.</summary>
    /// <param name="bucket">The bucket of the actor.</param>
    /// <param name="envelope">An encoded <see cref="ForwardedRequest"/>.</param>
    /// <param name="unloaded">Signals that the actor has lost its replica. It is deactivating, and must not wait any longer.</param>
    /// <returns>An encoded <see cref="ForwardedReply"/>; null if the request is invalid or the reply is too large.</returns>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public async ValueTask<byte[]?> ExecuteForActorAsync(BucketId bucket, byte[] envelope, CancellationToken unloaded)
    {
        ForwardedRequest forwarded;
        try
        {
            forwarded = ForwardedRequestCodec.Decode(envelope, clock.Now);
            if (forwarded.Bucket != bucket)
            {
                throw new CorruptionException($"A request for bucket {forwarded.Bucket} was sent to the actor of bucket {bucket}.");
            }
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            invalid.Report(local, reason);
            return null;
        }

        CallResult result;
        try
        {
            result = await calls.RunAsync(
                local,
                forwarded.Request,
                forwarded,
                (call, id) => !unloaded.IsCancellationRequested && poster.TryPostLocal(bucket, id, call.Request, call.Trace, isInActor: true),
                unloaded);
        }
        catch (OperationCanceledException) when (unloaded.IsCancellationRequested)
        {
            // The request stays in the mailbox, and the next activation may execute it.
            result = new CallResult(CallStatus.Lost);
        }

        return messenger.EncodeReply(forwarded.CorrelationId, bucket, result);
    }

    /// <summary>Passes a request on for a datacenter whose own link to its destination is broken (partial partition).</summary>
    private void Relay(DatacenterId from, ForwardedRequest forwarded)
    {
        if (Interlocked.Increment(ref _relaying) > MaxRelaying || forwarded.Destination == from)
        {
            Interlocked.Decrement(ref _relaying);
            Refuse(from, forwarded);
            return;
        }

        scheduler.Run(() => _ = ForwardAsync());

        async Task ForwardAsync()
        {
            var trace = forwarded.Trace is { } parent ? TraceSpan.Relayed(parent, clock.Time) : null;
            var context = new RequestContext(PendingCalls.ReplyGrace, forwarded.Principal) { Trace = trace };
            var result = await caller.CallAsync(forwarded.Destination, forwarded.Bucket, forwarded.Request, context, CancellationToken.None);
            Interlocked.Decrement(ref _relaying);
            messenger.TrySendReply(from, forwarded.CorrelationId, forwarded.Bucket, result);
        }
    }
}
