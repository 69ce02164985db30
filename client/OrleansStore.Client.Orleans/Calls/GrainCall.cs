using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>One call: sends copies of its request, one after the other, until one is decided or the deadline leaves no time for another.</summary>
/// <typeparam name="TAnswer">What the router answers.</typeparam>
/// <typeparam name="TResult">What the caller gets.</typeparam>
internal abstract class GrainCall<TAnswer, TResult>
    where TAnswer : class
{
    // The part of an attempt's time that the router has left for its answer, before this side stops waiting.
    private const double RouterShare = 0.9;
    private static readonly TimeSpan MaxMargin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ShortestAttempt = TimeSpan.FromMilliseconds(1);

    private string? _position;

    /// <summary>Takes in what answers show of the store; null for nobody.</summary>
    public StorePosition? Seen { get; init; }

    /// <summary>For a keep-alive, the timeout that its caller has set. The attempts are shortened to fit it.</summary>
    public TimeSpan? KeepAliveTimeout { get; init; }

    /// <summary>The terms of a read; null where its level says everything.</summary>
    protected ReadTerms? TermsOf(ReadConsistency consistency, TimeSpan? maxStaleness) => Seen is null && consistency != ReadConsistency.Bounded ? null
        : new ReadTerms { Consistency = consistency, After = Seen?.ToString(), MaxStaleness = consistency == ReadConsistency.Bounded ? maxStaleness ?? ReadOptions.DefaultStaleness : TimeSpan.Zero };

    /// <exception cref="StoreException">The store refused the call, or could not serve it in time.</exception>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async ValueTask<TResult> RunAsync(CallSettings settings, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var started = settings.Time.GetTimestamp();
        var mayBeUnderWay = false;
        var attemptTimeout = KeepAliveAttempts.TimeoutFor(KeepAliveTimeout, settings.Options.AttemptTimeout);
        for (var copies = 1; ; copies++)
        {
            var sentAt = settings.Time.GetTimestamp();
            var remaining = timeout - settings.Time.GetElapsedTime(started, sentAt);
            var budget = remaining < attemptTimeout ? remaining : attemptTimeout;
            var attempt = await AttemptAsync(budget, cancellationToken);
            if (attempt.IsDecided)
            {
                if (Seen is { } seen && !seen.TryAdd(_position))
                {
                    // A silo of an earlier release does not say what it has shown.
                    seen.Forget();
                }

                return attempt.Result!;
            }

            // What took all of its time may be too large or too far away for it: the next copy gets more, or none would ever arrive.
            attemptTimeout *= settings.Time.GetElapsedTime(sentAt) >= RouterTime(budget) ? 2 : 1;
            mayBeUnderWay |= attempt.IsLost;
            var pause = attempt.IsFinal ? TimeSpan.Zero : PauseAfter(settings, copies, attempt.RetryAfter);
            if (attempt.IsFinal || timeout - settings.Time.GetElapsedTime(started) - pause < ShortestAttempt)
            {
                return GiveUp(mayBeUnderWay, attempt.Fault!);
            }

            await Task.Delay(pause, settings.Time, cancellationToken);
        }
    }

    protected abstract ValueTask<RouterAnswer<TAnswer>> SendAsync(TimeSpan timeout);

    protected abstract Judgement<TResult> Judge(TAnswer answer, RouterAnswer<TAnswer> whole);

    /// <summary>What the call comes to when no more copies are sent. For what may be repeated at will: it failed.</summary>
    /// <param name="mayBeUnderWay">Whether a copy was lost, and so may have taken effect or yet do so.</param>
    /// <param name="fault">What the last copy ran into.</param>
    /// <exception cref="StoreException">The call failed; what it asked for did not happen.</exception>
    protected virtual TResult GiveUp(bool mayBeUnderWay, StoreException fault) => throw (fault.Code == ErrorCode.OutcomeUnknown
        ? new StoreException(ErrorCode.Unavailable, fault.Message, isTransient: true, fault)
        : fault);

    private static TimeSpan PauseAfter(CallSettings settings, int copies, TimeSpan retryAfter)
    {
        var backoff = Math.Min(settings.Options.InitialBackoff.Ticks * Math.Pow(2, copies - 1), settings.Options.MaxBackoff.Ticks);
        var pause = TimeSpan.FromTicks((long)(backoff * (0.5 + (settings.Random.NextFraction() / 2))));
        pause = pause > retryAfter ? pause : retryAfter;

        // Delays are of whole milliseconds; a shorter one would be none.
        return pause > ShortestAttempt ? pause : ShortestAttempt;
    }

    /// <summary>How long a router is given of an attempt's time.</summary>
    private static TimeSpan RouterTime(TimeSpan budget)
    {
        var margin = budget * (1 - RouterShare);
        var time = budget - (margin < MaxMargin ? margin : MaxMargin);
        return time > ShortestAttempt ? time : ShortestAttempt;
    }

    private async ValueTask<Judgement<TResult>> AttemptAsync(TimeSpan budget, CancellationToken cancellationToken)
    {
        try
        {
            var sent = SendAsync(RouterTime(budget));
            var answer = cancellationToken.CanBeCanceled ? await sent.AsTask().WaitAsync(cancellationToken) : await sent;
            _position = answer.Position;
            return answer.Result is { } result
                ? Judge(result, answer)
                : Judgement<TResult>.Refused(answer.Refusal ?? ErrorCode.BadRequest, answer.Detail ?? "The store refuses the request.");
        }
        catch (Exception reason) when (reason is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // Whatever it is, also a bug on the way or in the silo: nobody can say what the copy did.
            return Judgement<TResult>.Lost(ErrorCode.Unavailable, $"The call did not come back: {reason.Message}", reason);
        }
    }
}
