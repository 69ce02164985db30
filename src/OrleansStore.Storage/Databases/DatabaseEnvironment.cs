using Microsoft.Extensions.Logging;

namespace OrleansStore.Storage.Databases;

/// <summary>The external dependencies of storage on a database.</summary>
/// <param name="Database">The database, which is owned by its creator.</param>
/// <param name="Options">The validated options.</param>
/// <param name="Scheduler">Runs the loops of claims and flushes. They await the database and never block.</param>
/// <param name="Time">The clocks. The timestamps are the monotonic clock for claims.</param>
/// <param name="Random">Generates claim ids. They must never repeat, so production uses a cryptographic source. Used from one thread at a time.</param>
/// <param name="Logger">The logger for messages to the operator.</param>
internal sealed record DatabaseEnvironment(
    IReplicaDatabase Database, DatabaseOptions Options, TaskScheduler Scheduler, TimeProvider Time, IRandomSource Random, ILogger Logger)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(1);

    public MonotonicTime Now => new(Time.GetElapsedTime(0).Ticks);

    /// <summary>Returns the delay before a retry. Attempts are numbered from 0.</summary>
    public static TimeSpan DelayBefore(int attempt) => attempt >= 5 ? LongestDelay : FirstDelay * (1 << attempt);

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Task.Delay(delay, Time, cancellationToken);

    /// <summary>
    /// Retries a call after transient failures, for up to <see cref="DatabaseOptions.RetryFor"/>. Use it only for calls that are safe to execute twice.
    /// </summary>
    /// <exception cref="StoreException">The last failure. It is transient if the retry time ran out.</exception>
    public async ValueTask<T> RetryAsync<T>(Func<CancellationToken, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        var end = Now + Options.RetryFor;
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await call(cancellationToken);
            }
            catch (StoreException reason) when (reason.IsTransient && reason.Code != ErrorCode.DiskFull && Now < end)
            {
                await DelayAsync(DelayBefore(attempt), cancellationToken);
            }
        }
    }
}
