using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Runs one call. It sends attempts one after another, until one has a definite result or the deadline leaves no time for another.</summary>
/// <typeparam name="TAnswer">The type of the router's response.</typeparam>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal abstract class GrainCall<TAnswer, TResult>
    where TAnswer : class
{
    // The fraction of an attempt's time that the router gets, so that it can respond before the client stops waiting.
    private const double RouterShare = 0.9;
    private static readonly TimeSpan MaxMargin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ShortestAttempt = TimeSpan.FromMilliseconds(1);

    private string? _position;

    /// <summary>The position that responses advance; null if the caller tracks none.</summary>
    public StorePosition? Seen { get; init; }

    /// <summary>For a keep-alive, the timeout that its caller has set. The attempts are shortened to fit it.</summary>
    public TimeSpan? KeepAliveTimeout { get; init; }

    /// <summary>Returns the position and staleness bound of a read; null if the consistency level alone is enough.</summary>
    protected ReadTerms? TermsOf(ReadConsistency consistency, TimeSpan? maxStaleness) => Seen is null && consistency != ReadConsistency.Bounded ? null
        : new ReadTerms
        {
            Consistency = consistency,
            After = Seen?.ToString(),
            MaxStaleness = consistency == ReadConsistency.Bounded ? maxStaleness ?? ReadOptions.DefaultStaleness : TimeSpan.Zero
        };

    /// <exception cref="StoreException">The store refused the call, or could not serve it in time.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled the call.</exception>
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
                    // A silo of an earlier release returns no position.
                    seen.Forget();
                }

                return attempt.Result!;
            }

            // An attempt that used all its time may be too large or too distant. Double the timeout, or no attempt would ever complete.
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

    /// <summary>Produces the result of the call after the last attempt. By default it throws, which is correct for idempotent requests.</summary>
    /// <param name="mayBeUnderWay">Whether an attempt has an unknown outcome, so that it may have taken effect or may still do so.</param>
    /// <param name="fault">The failure of the last attempt.</param>
    /// <exception cref="StoreException">The call failed and had no effect.</exception>
    protected virtual TResult GiveUp(bool mayBeUnderWay, StoreException fault) => throw (fault.Code == ErrorCode.OutcomeUnknown
        ? new StoreException(ErrorCode.Unavailable, fault.Message, isTransient: true, fault)
        : fault);

    private static TimeSpan PauseAfter(CallSettings settings, int copies, TimeSpan retryAfter)
    {
        var backoff = Math.Min(settings.Options.InitialBackoff.Ticks * Math.Pow(2, copies - 1), settings.Options.MaxBackoff.Ticks);
        var pause = TimeSpan.FromTicks((long)(backoff * (0.5 + (settings.Random.NextFraction() / 2))));
        pause = pause > retryAfter ? pause : retryAfter;

        // Timers have millisecond resolution, so a shorter delay would be no delay.
        return pause > ShortestAttempt ? pause : ShortestAttempt;
    }

    /// <summary>Returns the part of an attempt's time that the router gets.</summary>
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
            // After any exception, including one from a bug in the transport or the silo, the outcome of the attempt is unknown.
            return Judgement<TResult>.Lost(ErrorCode.Unavailable, $"The call did not come back: {reason.Message}", reason);
        }
    }
}
