using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace OrleansStore.Queues;

/// <summary>The options of a worker. Immutable. A value out of its range throws an <see cref="ArgumentOutOfRangeException"/>.</summary>
public sealed record WorkerOptions
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    /// <summary>The number of jobs that run at once, from 1 to 1,000. The default is 1.</summary>
    public int Concurrency { get; init => field = InRange(value, 1, 1000, nameof(Concurrency)); } = 1;

    /// <summary>The number of attempts before a job becomes a dead letter, at least 1. The default is 10.</summary>
    public int MaxAttempts { get; init => field = InRange(value, 1, int.MaxValue, nameof(MaxAttempts)); } = 10;

    /// <summary>
    /// How long the job of a dead worker stays claimed, from 1 s to 1 day. The default is 30 s. A live worker renews its claims, so a handler may run longer.
    /// </summary>
    public TimeSpan VisibilityTimeout
    {
        get;
        init => field = InRange(value, TimeSpan.FromSeconds(1), TimeSpan.FromDays(1), nameof(VisibilityTimeout));
    } = TimeSpan.FromSeconds(30);

    /// <summary>The delay after the first failure, from 0 to 30 days. It doubles with each further one. The default is 5 s.</summary>
    public TimeSpan RetryDelay { get; init => field = InRange(value, TimeSpan.Zero, Month, nameof(RetryDelay)); } = TimeSpan.FromSeconds(5);

    /// <summary>The delay at which the doubling ends, from 0 to 30 days. The default is 1 hour.</summary>
    public TimeSpan MaxRetryDelay { get; init => field = InRange(value, TimeSpan.Zero, Month, nameof(MaxRetryDelay)); } = TimeSpan.FromHours(1);

    /// <summary>Receives failed attempts and outages. A hosted worker logs to its host unless this is set.</summary>
    public ILogger Logger { get; init => field = value ?? throw new ArgumentNullException(nameof(Logger)); } = NullLogger.Instance;

    internal TimeSpan DelayAfter(int attempts) =>
        TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(RetryDelay.Ticks, attempts - 1), Math.Max(RetryDelay.Ticks, MaxRetryDelay.Ticks)));

    private static T InRange<T>(T value, T min, T max, string name)
        where T : IComparable<T>
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(value, min, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, max, name);
        return value;
    }
}
