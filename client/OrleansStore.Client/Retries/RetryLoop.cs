namespace OrleansStore.Client.Retries;

/// <summary>
/// The retry loop of all transports. It sends attempts one after another, until one has a definite result or the deadline leaves no time for another.
/// </summary>
/// <param name="Options">The timeouts and backoff settings.</param>
/// <param name="Time">The clock.</param>
/// <param name="Random">The source of backoff jitter.</param>
internal sealed record RetryLoop(IRetryOptions Options, TimeProvider Time, LockedRandom Random)
{
    // The fraction of an attempt's time that the server gets, so that it can respond before the client stops waiting.
    private const double ServerShare = 0.9;

    // A keep-alive is due after a third of the time to live. Four attempts fit into the rest.
    private const int AttemptsPerTimeToLive = 6;

    private static readonly TimeSpan MaxMargin = TimeSpan.FromMilliseconds(100);

    // A shorter attempt could not reach a distant leader.
    private static readonly TimeSpan ShortestKeepAliveAttempt = TimeSpan.FromMilliseconds(200);

    // How long bulk work waits for an overloaded store. The store remembers the id of a request for longer.
    private static readonly TimeSpan MaxOverloadTime = TimeSpan.FromMinutes(5);

    // The resolution of timers. A shorter delay would be no delay.
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    /// <summary>Runs one call.</summary>
    /// <param name="attempts">Sends the attempts.</param>
    /// <param name="timeout">The timeout of the call; null for the client's default.</param>
    /// <param name="timeToLive">
    /// For a keep-alive, the time to live that is at stake; otherwise null. The attempts are shortened, so that one frozen endpoint cannot use it up.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The store refused the call, or could not serve it in time.</exception>
    public async ValueTask<TResult> RunAsync<TAttempts, TResult>(
        TAttempts attempts, TimeSpan? timeout, TimeSpan? timeToLive, CancellationToken cancellationToken)
        where TAttempts : IAttempts<TResult>
    {
        cancellationToken.ThrowIfCancellationRequested();
        var (started, limit, slowAttempts, mayBeUnderWay) = (Time.GetTimestamp(), timeout ?? Options.Timeout, 0, false);
        var attemptTimeout = timeToLive is { } life
            ? Min(Options.AttemptTimeout, Max(ShortestKeepAliveAttempt, TimeSpan.FromTicks(life.Ticks / AttemptsPerTimeToLive)))
            : attempts.PrefersLongAttempts ? Max(Options.AttemptTimeout, limit / 2)
            : Options.AttemptTimeout;
        var (outlastsOverload, overloadTime) = (timeout is null && (attempts.IsBulk || Options is TransferRetryOptions), TimeSpan.Zero);
        for (var failures = 0; ; failures++)
        {
            var sentAt = Time.GetTimestamp();
            var budget = Max(Tick, Min(limit - Time.GetElapsedTime(started, sentAt), attemptTimeout));
            var serverTimeout = Max(Tick, budget - Min(budget * (1 - ServerShare), MaxMargin));
            var wait = attempts.AwaitsSlowAnswer ? Max(budget, limit - Time.GetElapsedTime(started, sentAt)) : budget;
            var attempt = await attempts.SendAsync(wait, serverTimeout, cancellationToken).ConfigureAwait(attempts.KeepsContext);
            if (attempt.Verdict == AttemptVerdict.Answered)
            {
                return attempt.Answer!;
            }

            var earlierLimit = limit;
            limit = (timeout ?? Options.Timeout) + attempts.TransferTime + overloadTime;
            if (Time.GetElapsedTime(sentAt) - (limit - earlierLimit) >= serverTimeout && ++slowAttempts % attempts.EndpointCount == 0)
            {
                // The request timed out at every endpoint. A large or distant request needs more time, or it would never complete.
                attemptTimeout *= 2;
            }

            if (outlastsOverload && attempt.Fault?.Code == ErrorCode.Throttled)
            {
                // The store works, so the timeout starts again.
                overloadTime = Min(Time.GetElapsedTime(started), MaxOverloadTime);
                limit = Options.Timeout + attempts.TransferTime + overloadTime;
            }

            mayBeUnderWay |= attempt.Verdict == AttemptVerdict.Lost;
            if (attempt.Verdict == AttemptVerdict.Refused || (mayBeUnderWay && !attempts.IsRepeatable))
            {
                return attempts.GiveUp(mayBeUnderWay, attempt.Fault!);
            }

            for (var delay = attempts.Fail(Backoff(failures), attempt.RetryAfter); delay > TimeSpan.Zero; delay = attempts.GetRemainingDelay())
            {
                if (limit - Time.GetElapsedTime(started) - Max(delay, Tick) < Tick)
                {
                    return attempts.GiveUp(mayBeUnderWay, attempt.Fault!);
                }

                await Task.Delay(Max(delay, Tick), Time, cancellationToken).ConfigureAwait(attempts.KeepsContext);
            }
        }
    }

    /// <summary>Returns the delay before a retry. It doubles with each earlier failure. Half of it is random, so that clients do not retry together.</summary>
    public TimeSpan Backoff(int earlierFailures)
    {
        var ticks = Math.Min(Options.InitialBackoff.Ticks * Math.Pow(2, earlierFailures), Options.MaxBackoff.Ticks);
        return TimeSpan.FromTicks((long)(ticks * (0.5 + (Random.NextFraction() / 2))));
    }

    /// <summary>Creates an idempotency key for a write whose caller gave none.</summary>
    public string CreateKey() => GeneratedKey.Create(Time, new UInt128(Random.NextUInt64(), Random.NextUInt64()));

    /// <summary>Returns the exception for an idempotent request that failed. The caller can repeat it, so an unknown outcome is only an outage.</summary>
    public static StoreException FailureOfIdempotent(StoreException fault) =>
        fault.Code == ErrorCode.OutcomeUnknown ? new StoreException(ErrorCode.Unavailable, fault.Message, isTransient: true, fault) : fault;

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
