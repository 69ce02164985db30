using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Wire;

/// <summary>The reply to a <see cref="ForwardedRequest"/>. Immutable.</summary>
/// <param name="Bucket">The bucket of the request.</param>
/// <param name="Epoch">
/// The topology epoch of the replying datacenter; not <see cref="Epoch.None"/>. If it is higher than the requester's, the requester's topology is out of date
/// (invariant "epochs only rise").
/// </param>
/// <param name="CorrelationId">The correlation id of the request.</param>
/// <param name="Result">
/// The result of the call. <see cref="CallStatus.NotSent"/> guarantees that no replica saw the request. The token of the reply is not sent.
/// </param>
public sealed record ForwardedReply(BucketId Bucket, Epoch Epoch, ulong CorrelationId, CallResult Result);
