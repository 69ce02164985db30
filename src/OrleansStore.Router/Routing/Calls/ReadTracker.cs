using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the attempts to read one record. A lost attempt is harmless.</summary>
/// <param name="key">The key.</param>
/// <param name="consistency">The consistency of the read.</param>
/// <param name="options">The options of the router.</param>
/// <param name="after">
/// As <see cref="BucketRequest.After"/>. If it is set, a replica that is too far behind ends the read, and the caller asks the leader instead.
/// </param>
internal sealed class ReadTracker(StoreKey key, ReadConsistency consistency, RouterOptions options, LogIndex after = default)
    : RequestTracker<ReadResult>(options)
{
    /// <inheritdoc cref="ReadRequest.IgnoresOtherKeys"/>
    public bool IgnoresOtherKeys { get; init; }

    public override bool SuitsFollower => consistency == ReadConsistency.Linearizable && key.Namespace != NamespaceId.System;

    public override BucketRequest CreateAttempt(MonotonicTime deadline) =>
        new ReadRequest(key, consistency, deadline) { After = after, IgnoresOtherKeys = IgnoresOtherKeys };

    protected override AttemptVerdict JudgeReply(in BucketReply reply) => reply.Read is not { } read ? AttemptVerdict.Lost : read.Status switch
    {
        ReadStatus.Found or ReadStatus.NotFound => Settle(read),
        ReadStatus.NotLeader => after == LogIndex.None ? AttemptVerdict.NotLeader : Settle(read),
        ReadStatus.Throttled => Throttle(read.RetryAfter),
        _ => AttemptVerdict.NotServed,
    };

    protected override ReadResult GiveUp(bool wasThrottled, TimeSpan retryAfter) =>
        new(wasThrottled ? ReadStatus.Throttled : ReadStatus.Unavailable, null, Revision.None, LogIndex.None) { RetryAfter = retryAfter };
}
