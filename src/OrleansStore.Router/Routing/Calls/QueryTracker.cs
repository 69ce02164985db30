using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the attempts of a read-only transaction in one bucket. A lost attempt is harmless.</summary>
internal sealed class QueryTracker(Transaction transaction, Revision? since, RouterOptions options) : RequestTracker<WriteResult>(options)
{
    public override bool SuitsFollower => true;

    public override BucketRequest CreateAttempt(MonotonicTime deadline) => new QueryRequest(transaction, since, deadline);

    protected override AttemptVerdict JudgeReply(in BucketReply reply) => reply.Query is not { } answer ? AttemptVerdict.Lost : answer.Status switch
    {
        WriteStatus.NotLeader => AttemptVerdict.NotLeader,
        WriteStatus.Throttled => Throttle(answer.RetryAfter),
        WriteStatus.Unavailable => AttemptVerdict.NotServed,
        _ => Settle(answer),
    };

    protected override WriteResult GiveUp(bool wasThrottled, TimeSpan retryAfter) =>
        new(wasThrottled ? WriteStatus.Throttled : WriteStatus.Unavailable, Revision.None) { RetryAfter = retryAfter };
}
