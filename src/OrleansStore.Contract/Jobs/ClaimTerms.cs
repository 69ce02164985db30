namespace OrleansStore.Contract.Jobs;

/// <summary>The options with which a job was claimed, so that any silo can renew or end the attempt. This is a stored format.</summary>
/// <param name="Deadline">When the claim ends unless it is renewed.</param>
/// <param name="Visibility">How long the claim lasts after a renewal.</param>
/// <param name="MaxAttempts">The attempts before the job is dead.</param>
/// <param name="RetryDelay">The delay after the first failure.</param>
/// <param name="MaxRetryDelay">The delay at which the doubling ends.</param>
/// <param name="EndsAt">The end of the attempt's time limit; null if it has none.</param>
internal sealed record ClaimTerms(WallTime Deadline, TimeSpan Visibility, int MaxAttempts, TimeSpan RetryDelay, TimeSpan MaxRetryDelay, WallTime? EndsAt = null)
{
    public static readonly TimeSpan MinVisibility = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan MaxVisibility = TimeSpan.FromDays(1);

    /// <summary>The longest retry delay and time limit.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(30);

    public static readonly ClaimTerms Default = new(default, TimeSpan.FromSeconds(30), 10, TimeSpan.FromSeconds(5), TimeSpan.FromHours(1));

    /// <summary>Returns the terms of a claim that starts at a time.</summary>
    /// <exception cref="MalformedJsonException">An option is out of its range.</exception>
    public static ClaimTerms Of(ClaimBody body, WallTime now) => new ClaimTerms(
        default,
        StrictBody.CheckRange(body.Visibility ?? Default.Visibility, MinVisibility, MaxVisibility, "/visibility"),
        body.MaxAttempts is not < 1 ? body.MaxAttempts ?? Default.MaxAttempts : throw new MalformedJsonException("A job needs an attempt.", "/maxAttempts"),
        StrictBody.CheckRange(body.RetryDelay ?? Default.RetryDelay, TimeSpan.Zero, MaxDuration, "/retryDelay"),
        StrictBody.CheckRange(body.MaxRetryDelay ?? Default.MaxRetryDelay, TimeSpan.Zero, MaxDuration, "/maxRetryDelay"),
        body.TimeLimit is { } limit ? now + StrictBody.CheckRange(limit, MinVisibility, MaxDuration, "/timeLimit") : null).RenewedAt(now);

    public ClaimTerms RenewedAt(WallTime now) => this with { Deadline = EndsAt < now + Visibility ? EndsAt.Value : now + Visibility };

    public TimeSpan DelayAfter(int attempts) =>
        TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(RetryDelay.Ticks, attempts - 1), Math.Max(RetryDelay.Ticks, MaxRetryDelay.Ticks)));
}
