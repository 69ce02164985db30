using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Queues;

/// <summary>The options of a worker. Immutable. A value out of its range throws an <see cref="ArgumentOutOfRangeException"/>.</summary>
public sealed record WorkerOptions
{
    /// <summary>The number of jobs that run at once, from 1 to 1,000. The default is 1.</summary>
    public int Concurrency { get; init => field = InRange(value, 1, 1000, nameof(Concurrency)); } = 1;

    /// <summary>The number of attempts before a job becomes a dead letter, at least 1. The default is 10.</summary>
    public int MaxAttempts { get; init => field = InRange(value, 1, int.MaxValue, nameof(MaxAttempts)); } = ClaimTerms.Default.MaxAttempts;

    /// <summary>
    /// How long the job of a dead worker stays claimed, from 1 s to 1 day. The default is 30 s. A live worker renews its claims, so a handler may run longer.
    /// </summary>
    public TimeSpan VisibilityTimeout
    {
        get;
        init => field = InRange(value, ClaimTerms.MinVisibility, ClaimTerms.MaxVisibility, nameof(VisibilityTimeout));
    } = ClaimTerms.Default.Visibility;

    /// <summary>How long an attempt may last, from 1 s to 30 days; unlimited by default. Then its handler is cancelled, and the attempt fails.</summary>
    public TimeSpan? TimeLimit
    {
        get;
        init => field = value is { } limit ? InRange(limit, ClaimTerms.MinVisibility, ClaimTerms.MaxDuration, nameof(TimeLimit)) : null;
    }

    /// <summary>The delay after the first failure, from 0 to 30 days. It doubles with each further one. The default is 5 s.</summary>
    public TimeSpan RetryDelay { get; init => field = CheckDelay(value, nameof(RetryDelay)); } = ClaimTerms.Default.RetryDelay;

    /// <summary>The delay at which the doubling ends, from 0 to 30 days. The default is 1 hour.</summary>
    public TimeSpan MaxRetryDelay { get; init => field = CheckDelay(value, nameof(MaxRetryDelay)); } = ClaimTerms.Default.MaxRetryDelay;

    /// <summary>Receives failed attempts and outages. A hosted worker logs to its host unless this is set.</summary>
    public ILogger Logger { get; init => field = value ?? throw new ArgumentNullException(nameof(Logger)); } = NullLogger.Instance;

    private static TimeSpan CheckDelay(TimeSpan value, string name) => InRange(value, TimeSpan.Zero, ClaimTerms.MaxDuration, name);

    private static T InRange<T>(T value, T min, T max, string name)
        where T : IComparable<T>
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(value, min, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, max, name);
        return value;
    }
}
