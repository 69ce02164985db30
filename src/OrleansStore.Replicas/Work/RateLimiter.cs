namespace OrleansStore.Service.Work;

/// <summary>Limits requests or bytes to a rate, by the generic cell rate algorithm. It has no timer. Safe for concurrent use.</summary>
/// <remarks>The limiters of the framework read the system clock, so they cannot run in a simulation.</remarks>
/// <param name="rate">The amount that is allowed in each period; positive.</param>
/// <param name="period">The period.</param>
/// <param name="burst">The amount that is allowed at once after an idle time.</param>
internal sealed class RateLimiter(long rate, TimeSpan period, long burst)
{
    private readonly Lock _gate = new();

    // The time at which all amounts so far are within the rate. It counts ticks times the rate, so that no amount is rounded.
    private Int128 _paidAt = Int128.MinValue;

    public long Rate => rate;

    public static RateLimiter PerSecond(long rate, long burst) => new(rate, TimeSpan.FromSeconds(1), burst);

    /// <summary>Creates a limiter for <see cref="PauseAsync"/>. Its burst of 20 ms only makes up for timers that fire late.</summary>
    public static RateLimiter ForPacing(long bytesPerSecond) => PerSecond(bytesPerSecond, bytesPerSecond / 50);

    /// <summary>Takes an amount if that is allowed now. A refusal takes nothing.</summary>
    public bool TryTake(MonotonicTime now, long amount = 1)
    {
        lock (_gate)
        {
            var paidAt = PaidAfter(amount, now);
            var isAllowed = Excess(paidAt, now) <= 0;
            _paidAt = isAllowed ? paidAt : _paidAt;
            return isAllowed;
        }
    }

    /// <summary>Takes an amount, and returns how long the caller must wait from <paramref name="now"/> to stay within the limit.</summary>
    public TimeSpan Reserve(long amount, MonotonicTime now)
    {
        lock (_gate)
        {
            _paidAt = PaidAfter(amount, now);
            return TimeSpan.FromTicks(long.CreateSaturating(Int128.Max(0, (Excess(_paidAt, now) + rate - 1) / rate)));
        }
    }

    /// <summary>Takes the amount of finished work, and waits until it is within the limit. Slow work earns no credit for a later burst.</summary>
    /// <param name="amount">The amount.</param>
    /// <param name="startedAt">The timestamp at which the work began. Its duration shortens the pause.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends the pause.</param>
    public Task PauseAsync(long amount, long startedAt, TimeProvider time, CancellationToken cancellationToken)
    {
        var pause = Reserve(amount, new MonotonicTime(time.GetElapsedTime(0, startedAt).Ticks)) - time.GetElapsedTime(startedAt);
        return Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, cancellationToken);
    }

    private Int128 PaidAfter(long amount, MonotonicTime now) => Int128.Max(_paidAt, (Int128)now.Ticks * rate) + ((Int128)amount * period.Ticks);

    private Int128 Excess(Int128 paidAt, MonotonicTime now) => paidAt - ((Int128)now.Ticks * rate) - ((Int128)burst * period.Ticks);
}
