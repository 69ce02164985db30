using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Silo.Hosting;

/// <summary>Reports the start, the readiness and the stop of the process to systemd. It does nothing unless <c>NOTIFY_SOCKET</c> is set.</summary>
/// <param name="systemd">Sends the notifications.</param>
/// <param name="findObstacle">Returns why a datacenter of the process is not ready, or null if all are.</param>
/// <param name="logger">Reports a socket that cannot be used.</param>
/// <param name="time">The clock.</param>
internal sealed partial class ServiceNotifier(ISystemdNotifier systemd, Func<string?> findObstacle, ILogger logger, TimeProvider time)
{
    /// <summary>
    /// The time after which the start counts as complete although a datacenter is not ready. Readiness needs other machines, and whoever starts them may be
    /// waiting for this start. A start timeout would also kill a datacenter that is catching up.
    /// </summary>
    public static readonly TimeSpan MaxStartWait = TimeSpan.FromSeconds(10);

    // systemd ignores a message of more than 4 KiB.
    private const int MaxStatusLength = 500;

    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(2);

    /// <summary>Keeps the status up to date until the process begins to stop. Call it once the ports are open.</summary>
    public async Task RunAsync(Task stopping)
    {
        if (!systemd.IsEnabled)
        {
            return;
        }

        try
        {
            await ReportAsync(stopping);
            systemd.Notify(new ServiceState("STOPPING=1\nSTATUS=stopping"));
        }
        catch (Exception reason) when (reason is SocketException or ArgumentException)
        {
            LogUnreachable(logger, reason.Message);
        }
    }

    private async Task ReportAsync(Task stopping)
    {
        var (began, isStarted, reported) = (time.GetTimestamp(), false, "");
        while (!stopping.IsCompleted)
        {
            var obstacle = findObstacle();
            var status = obstacle is null ? "ready" : $"not ready: {string.Concat(obstacle.ReplaceLineEndings(" ").Take(MaxStatusLength))}";
            var completesStart = !isStarted && (obstacle is null || time.GetElapsedTime(began) >= MaxStartWait);
            if (completesStart || status != reported)
            {
                systemd.Notify(new ServiceState(completesStart ? $"READY=1\nSTATUS={status}" : $"STATUS={status}"));
                (isStarted, reported) = (isStarted || completesStart, status);
            }

            await stopping.WaitAsync(isStarted ? StatusInterval : StartInterval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [LoggerMessage(2, LogLevel.Warning, "The service manager cannot be notified through NOTIFY_SOCKET: {Reason}")]
    private static partial void LogUnreachable(ILogger logger, string reason);
}
