using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the attempts of an outcome query. Retries are safe: the first attempt fixes the outcome, and later ones return it.</summary>
internal sealed class OutcomeTracker(RequestId id, WallTime? firstSent, RouterOptions options) : RequestTracker<OutcomeResult>(options)
{
    /// <inheritdoc cref="OutcomeRequest.Slots"/>
    public SlotSet? Slots { get; init; }

    public override BucketRequest CreateAttempt(MonotonicTime deadline) => new OutcomeRequest(id, firstSent, deadline) { Slots = Slots };

    protected override AttemptVerdict JudgeReply(in BucketReply reply) => reply.Outcome is not { } outcome ? AttemptVerdict.Lost : outcome.Status switch
    {
        OutcomeStatus.Applied or OutcomeStatus.Rejected or OutcomeStatus.NeverApplied or OutcomeStatus.Expired => Settle(outcome),
        OutcomeStatus.NotLeader => AttemptVerdict.NotLeader,
        OutcomeStatus.Unavailable => AttemptVerdict.NotServed,
        OutcomeStatus.Throttled => Throttle(null),
        _ => AttemptVerdict.Lost,
    };

    protected override OutcomeResult GiveUp(bool wasThrottled, TimeSpan retryAfter) => new(
        MayBeInFlight ? OutcomeStatus.Unknown : wasThrottled ? OutcomeStatus.Throttled : OutcomeStatus.Unavailable);
}
