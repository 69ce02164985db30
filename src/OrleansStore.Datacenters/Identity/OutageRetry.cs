using Microsoft.Extensions.Logging;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Repeats calls to the database of a running datacenter until the database is back, so that an outage does not end the process.</summary>
/// <remarks>The outcome of a failed call is unknown. The same call is therefore repeated, and its caller decides nothing else in the meantime.</remarks>
internal sealed partial class OutageRetry(string database, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private CancellationToken? _stopping;

    /// <summary>Turns the retries on. Until then failures are passed on, so that the host decides how long a start may take.</summary>
    /// <param name="stopping">Cancelled when the datacenter stops.</param>
    public void Enable(CancellationToken stopping) => _stopping = stopping;

    /// <summary>Runs a call that may safely take effect more than once.</summary>
    /// <exception cref="OperationCanceledException">The datacenter was stopped before the call succeeded.</exception>
    public async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> call)
    {
        if (_stopping is not { } stopping)
        {
            return await call();
        }

        for (var isFirstAttempt = true; ; isFirstAttempt = false)
        {
            try
            {
                return await call();
            }
            catch (Exception reason) when (stopping.IsCancellationRequested && reason is StoreException or ObjectDisposedException)
            {
                throw new OperationCanceledException($"The datacenter was stopped during a call to {database}.", reason, stopping);
            }
            catch (StoreException reason) when (reason is { IsTransient: true, Code: ErrorCode.Unavailable })
            {
                if (isFirstAttempt)
                {
                    LogWaiting(logger, database, reason.Message);
                }

                await Task.Delay(Interval, time, stopping);
            }
        }
    }

    [LoggerMessage(6114, LogLevel.Warning, "Waiting until {Database} is available again: {Reason}")]
    private static partial void LogWaiting(ILogger logger, string database, string reason);
}
