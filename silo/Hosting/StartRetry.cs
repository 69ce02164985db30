using Microsoft.Extensions.Logging;

namespace OrleansStore.Silo.Hosting;

/// <summary>Repeats the start of a datacenter while its database is unavailable, for example during a failover or after a reboot.</summary>
/// <param name="stopRequested">Completes when the process is asked to stop.</param>
/// <param name="loggers">Where failed attempts are logged.</param>
/// <param name="time">The clock.</param>
internal sealed partial class StartRetry(Task stopRequested, ILoggerFactory loggers, TimeProvider time)
{
    /// <summary>The limit for the first start, at which an unreachable database may just as well be a mistake in the settings.</summary>
    public static readonly TimeSpan FirstStartLimit = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = loggers.CreateLogger("OrleansStore.Silo");

    /// <param name="start">Makes one attempt.</param>
    /// <param name="limit">The time after which a failed attempt is not repeated; null for no limit.</param>
    /// <returns>The started datacenter, or null if the process was asked to stop while it waited.</returns>
    public async Task<T?> RunAsync<T>(Func<Task<T>> start, TimeSpan? limit)
        where T : class
    {
        var began = time.GetTimestamp();
        do
        {
            try
            {
                return await start();
            }
            catch (StoreException reason) when (IsOutage(reason) && (limit is null || time.GetElapsedTime(began) < limit))
            {
                LogRetrying(_logger, reason.Message);
                await Task.WhenAny(stopRequested, Task.Delay(Interval, time));
            }
        }
        while (!stopRequested.IsCompleted);

        return null;
    }

    private static bool IsOutage(StoreException reason) => reason is { IsTransient: true, Code: ErrorCode.Unavailable or ErrorCode.StorageFailed };

    [LoggerMessage(40, LogLevel.Warning, "A datacenter cannot start yet and will try again: {Reason}")]
    private static partial void LogRetrying(ILogger logger, string reason);
}
