using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Calls;

/// <summary>Sends requests to the actors of buckets in other processes of this datacenter, and classifies the results. Safe for concurrent use.</summary>
/// <remarks>
/// Invariant "unknown is not failed": a request counts as not sent only if the actor replied so. A failed call counts as lost, because the engine cannot
/// tell whether it arrived.
/// <para>With local disks, a request also goes in a batch if the cluster cannot identify its silo, or if a call to that silo has just failed.</para>
/// </remarks>
/// <param name="actors">The engine's actors.</param>
/// <param name="onBadReply">Logs a reply that cannot be decoded.</param>
internal sealed class ActorCalls(IBucketActors actors, Action<Exception> onBadReply)
{
    /// <summary>
    /// The number of calls in flight from which further requests are sent in batches instead. A call is faster for a single request, but a batch is cheaper
    /// for many. infra/docs/design/orleans-engine.md explains the choice.
    /// </summary>
    public const int MaxInFlight = 4;

    /// <summary>How long all requests are batched after that. The batches leave anyway, so each call beside them would be two extra messages.</summary>
    public static readonly TimeSpan BusyTime = TimeSpan.FromSeconds(1);

    private int _inFlight;
    private volatile StrongBox<MonotonicTime>? _busyUntil;

    /// <summary>Whether a request should be sent to an actor. History requests are long polls, which continue while the replica is unloaded.</summary>
    public bool CanSend(StoreSilo? sibling, BucketRequest request, MonotonicTime now) =>
        !IsBusy(now) && request is not HistoryRequest && request.Deadline <= now + IBucketActors.MaxRequestTimeout
        && (sibling is null || actors.CanReach(sibling));

    /// <summary>Sends an encoded <see cref="ForwardedRequest"/>.</summary>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public async ValueTask<CallResult> CallAsync(StoreSilo? sibling, BucketId bucket, byte[] request)
    {
        Interlocked.Increment(ref _inFlight);
        try
        {
            return await actors.ExecuteAsync(sibling, bucket, request) is { } reply
                ? ForwardedReplyCodec.Decode(reply).Result
                : new CallResult(CallStatus.Lost);
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            onBadReply(reason);
            return new CallResult(CallStatus.Lost);
        }
        finally
        {
            Interlocked.Decrement(ref _inFlight);
        }
    }

    private bool IsBusy(MonotonicTime now)
    {
        if (Volatile.Read(ref _inFlight) >= MaxInFlight)
        {
            _busyUntil = new(now + BusyTime);
        }

        return now < _busyUntil?.Value;
    }
}
