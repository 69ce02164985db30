using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the attempts to read a page of one bucket.</summary>
/// <param name="scan">The page to read.</param>
/// <param name="options">The options of the router.</param>
/// <param name="after">
/// As <see cref="BucketRequest.After"/>. If it is set, a replica that is too far behind ends the read, and the caller asks the leader instead.
/// </param>
internal sealed class PageTracker(ScanRequest scan, RouterOptions options, LogIndex after = default) : RequestTracker<ScanPage>(options)
{
    public override bool SuitsFollower => scan is { Consistency: ReadConsistency.Linearizable, Moment.IsNow: true };

    public override BucketRequest CreateAttempt(MonotonicTime deadline) => new PageRequest(scan, deadline) { After = after };

    protected override AttemptVerdict JudgeReply(in BucketReply reply) => reply.Page is not { } page ? AttemptVerdict.Lost : page.Status switch
    {
        ReadStatus.Found or ReadStatus.Compacted or ReadStatus.NotReached => Settle(page),
        ReadStatus.NotLeader => after == LogIndex.None ? AttemptVerdict.NotLeader : Settle(page),
        ReadStatus.Throttled => Throttle(page.RetryAfter),
        _ => AttemptVerdict.NotServed,
    };

    protected override ScanPage GiveUp(bool wasThrottled, TimeSpan retryAfter) =>
        new(wasThrottled ? ReadStatus.Throttled : ReadStatus.Unavailable, [], null, Revision.None, LogIndex.None) { RetryAfter = retryAfter };
}
