using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the attempts of a request to one participant of a cross-bucket transaction. Retries are safe, because a bucket votes only once.</summary>
/// <remarks>
/// The result is a vote or <see cref="VoteStatus.None"/>. The latter has <see cref="WriteStatus.OutcomeUnknown"/> if an attempt may be in flight; with any
/// other status, no attempt will ever arrive.
/// </remarks>
internal sealed class VoteTracker(BucketCommand command, bool waits, RouterOptions options) : RequestTracker<Vote>(options)
{
    private bool _waits = waits;

    public override BucketRequest CreateAttempt(MonotonicTime deadline) => new PartRequest(command, _waits, deadline);

    protected override AttemptVerdict JudgeReply(in BucketReply reply) => reply.Vote is not { } vote ? AttemptVerdict.Lost
        : vote.Status != VoteStatus.None ? Settle(vote)
        : vote.Result.Status switch
        {
            WriteStatus.NotLeader => AttemptVerdict.NotLeader,
            WriteStatus.Unavailable => AttemptVerdict.NotServed,
            WriteStatus.Throttled => Throttle(vote.Result.RetryAfter),
            WriteStatus.OutcomeUnknown => AttemptVerdict.Lost,
            WriteStatus.RequestExpired => Settle(MayBeInFlight ? None(WriteStatus.OutcomeUnknown, TimeSpan.Zero) : vote),
            WriteStatus.LockHeld or WriteStatus.ClaimsNeeded when MayBeInFlight && command is PrepareCommand => StopWaiting(),

            // The refusal applies only to this attempt.
            _ => MayBeInFlight ? Throttle(vote.Result.RetryAfter) : Settle(vote),
        };

    protected override Vote GiveUp(bool wasThrottled, TimeSpan retryAfter) =>
        None(MayBeInFlight ? WriteStatus.OutcomeUnknown : wasThrottled ? WriteStatus.Throttled : WriteStatus.Unavailable, retryAfter);

    // The transaction must give way, but an earlier copy may still get a yes. A request that does not wait puts the vote into the log.
    private AttemptVerdict StopWaiting()
    {
        _waits = false;
        return Throttle(TimeSpan.Zero);
    }

    private static Vote None(WriteStatus status, TimeSpan retryAfter) =>
        new(VoteStatus.None, new WriteResult(status, Revision.None) { RetryAfter = retryAfter });
}
