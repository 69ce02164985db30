using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the outcome of one request across its consecutive attempts.</summary>
/// <typeparam name="TResult">Its answer.</typeparam>
internal abstract class RequestTracker<TResult>(RouterOptions options)
    where TResult : class
{
    private bool _wasThrottled;
    private TimeSpan? _retryAfter;

    /// <summary>Whether an attempt may have taken effect, or may still do so, without the router knowing.</summary>
    // Invariant "unknown is not failed": once this is true, only the state machine's stored result for this id resolves it. A refusal of another attempt does
    // not.
    public bool MayBeInFlight { get; private set; }

    /// <summary>The number of throttled attempts.</summary>
    public int ThrottledCount { get; private set; }

    /// <summary>The retry delay from the last throttled attempt.</summary>
    public TimeSpan RetryAfter => _retryAfter ?? TimeSpan.Zero;

    /// <summary>The answer; null until a verdict was <see cref="AttemptVerdict.Settled"/>.</summary>
    public TResult? Answer { get; private set; }

    /// <summary>Whether the request is a linearizable read of the state alone. Only a leader knows the deadlines of locks and leases.</summary>
    public virtual bool SuitsFollower => false;

    /// <summary>Whether a throttled request is retried for most of its time, however many attempts that takes.</summary>
    public virtual bool WaitsForCapacity => false;

    protected RouterOptions Options { get; } = options;

    /// <summary>Creates the next attempt.</summary>
    /// <param name="deadline">The time at which the replica abandons it.</param>
    public abstract Buckets.Replicas.BucketRequest CreateAttempt(MonotonicTime deadline);

    /// <summary>Evaluates the result of an attempt.</summary>
    public AttemptVerdict Judge(in CallResult call)
    {
        var verdict = call.Status switch
        {
            CallStatus.Answered => JudgeReply(call.Reply),
            CallStatus.NotSent => AttemptVerdict.NotServed,
            _ => AttemptVerdict.Lost,
        };
        MayBeInFlight |= verdict == AttemptVerdict.Lost;
        ThrottledCount += verdict == AttemptVerdict.Throttled ? 1 : 0;
        _wasThrottled = verdict == AttemptVerdict.Throttled;
        return verdict;
    }

    /// <summary>The result to return if no further attempt is made.</summary>
    public TResult GiveUp() => GiveUp(_wasThrottled, _retryAfter ?? Options.ThrottleDelay);

    protected abstract TResult GiveUp(bool wasThrottled, TimeSpan retryAfter);

    /// <summary>Evaluates a replica's reply. A reply of the wrong kind counts as <see cref="AttemptVerdict.Lost"/>.</summary>
    protected abstract AttemptVerdict JudgeReply(in Buckets.Replicas.BucketReply reply);

    protected AttemptVerdict Settle(TResult answer)
    {
        Answer = answer;
        return AttemptVerdict.Settled;
    }

    protected AttemptVerdict Throttle(TimeSpan? retryAfter)
    {
        _retryAfter = retryAfter;
        return AttemptVerdict.Throttled;
    }
}
