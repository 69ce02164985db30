using Microsoft.Extensions.Logging;
using OrleansStore.Backup.Hosting;

namespace OrleansStore.Backup.Schedules;

/// <summary>Has every target checked once a minute. On Orleans a reminder does that, and this timer only replaces a reminder that was lost.</summary>
internal static partial class ScheduleTimer
{
    /// <summary>Runs until the process stops.</summary>
    /// <param name="service">The backups of this process.</param>
    /// <param name="maxAge">A target that was checked within this time is skipped.</param>
    public static async Task RunAsync(BackupService service, TimeSpan maxAge)
    {
        var stopping = service.Operations.Stopping;
        while (service.TargetNames.Count > 0 && !stopping.IsCancellationRequested)
        {
            var checks = Task.WhenAll(service.TargetNames.Select(target => CheckAsync(service, target, maxAge)));
            await Task.WhenAll(checks.WaitAsync(stopping), Task.Delay(TargetScheduler.CheckInterval, service.Time, stopping))
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Has a target checked. A failure is only logged, because the next check repeats it.</summary>
    public static async Task CheckAsync(BackupService service, string target, TimeSpan maxAge)
    {
        try
        {
            await (service.Schedules?.CheckAsync(target, maxAge) ?? Task.CompletedTask);
        }
        catch (Exception failure)
        {
            // This is the top level of a driver task. On Orleans the call fails while the grain's silo is down.
            LogFailed(service.Environment.Logger, service.Operations.Stopping.IsCancellationRequested ? LogLevel.Debug : LogLevel.Warning, failure, target);
        }
    }

    [LoggerMessage(EventId = 9111, Message = "The schedule of the backup target {Target} could not be checked; the next attempt is in a minute")]
    private static partial void LogFailed(ILogger logger, LogLevel level, Exception failure, string target);
}
