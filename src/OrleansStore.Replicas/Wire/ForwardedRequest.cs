using System.Diagnostics;
using System.Security.Claims;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Wire;

/// <summary>A request that is forwarded to a replica in another datacenter. Immutable.</summary>
/// <param name="Bucket">The bucket that the request's keys are in by the sender's topology.</param>
/// <param name="Epoch">The sender's topology epoch; not <see cref="Epoch.None"/>.</param>
/// <param name="CorrelationId">An id that is unique among the sender's pending requests. The reply repeats it.</param>
/// <param name="Request">
/// The request. Its deadline refers to the local clock, so the remaining time (never negative) is sent instead. The receiver's deadline is therefore later by
/// the transit time.
/// </param>
/// <param name="Principal">
/// The caller. Only the name and authentication type of the primary identity are sent, and the receiver trusts the peer for them.
/// </param>
public sealed record ForwardedRequest(BucketId Bucket, Epoch Epoch, ulong CorrelationId, BucketRequest Request, ClaimsPrincipal Principal)
{
    /// <summary>
    /// The datacenter to which the receiver should relay the request, because the sender cannot reach it. <see cref="DatacenterId.None"/> means the receiver
    /// itself. A request is relayed at most once.
    /// </summary>
    public DatacenterId Destination { get; init; }

    /// <summary>The W3C trace context (<c>traceparent</c>) of the caller; null for none. The trace state does not travel.</summary>
    public ActivityContext? Trace { get; init; }
}
