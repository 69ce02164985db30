using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;

namespace OrleansStore.Silo.Hosting;

/// <summary>Says when a datacenter is ready, and what it waits for where that takes long.</summary>
/// <param name="output">Takes one line per datacenter.</param>
/// <param name="loggers">Takes the reasons for waiting.</param>
/// <param name="time">The clock.</param>
/// <param name="count">How many datacenters the process has.</param>
/// <param name="dataDirectory">Where their data are; null for databases.</param>
internal sealed partial class ReadyAnnouncer(TextWriter output, ILoggerFactory loggers, TimeProvider time, int count, string? dataDirectory)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = loggers.CreateLogger("OrleansStore.Silo");
    private readonly long _start = time.GetTimestamp();
    private readonly ConcurrentDictionary<DatacenterHost, bool> _announced = new();
    private int _announcedCount;

    /// <summary>Waits until a datacenter serves, and says so once. The predicate is that of its <c>/health/ready</c>.</summary>
    /// <param name="host">The datacenter.</param>
    /// <param name="stop">Ends the waiting without a word.</param>
    public async Task AnnounceAsync(DatacenterHost host, CancellationToken stop)
    {
        if (_announced.ContainsKey(host))
        {
            return;
        }

        var nextReminder = ReminderInterval;
        while (host.Store.NotReadyReason is { } reason)
        {
            // A removed datacenter never becomes ready, and has logged why.
            if (stop.IsCancellationRequested || host.Store.Readiness.Reasons.Any(static each => each.Code == ReadinessCodes.Removed))
            {
                return;
            }

            if (time.GetElapsedTime(_start) is var elapsed && elapsed >= nextReminder)
            {
                // From now, not from the last one that was due: the engine may have taken long to start.
                LogWaits(host.Name, reason);
                nextReminder = elapsed + ReminderInterval;
            }

            await Task.Delay(CheckInterval, time, CancellationToken.None);
        }

        _announced[host] = true;
        var seconds = time.GetElapsedTime(_start).TotalSeconds;
        await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"ready: {host.Name} {host.Address} after {seconds:0.0} s"));
        if (Interlocked.Increment(ref _announcedCount) == count)
        {
            await output.WriteLineAsync($"{(dataDirectory is null ? string.Empty : $"Data in {Path.GetFullPath(dataDirectory)}. ")}Try: curl -X PUT {_announced.Keys.MinBy(static each => each.Name, StringComparer.Ordinal)!.Address}/v1/kv/greeting -d hello");
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Datacenter} is not ready yet: {Reason}")]
    private partial void LogWaits(string datacenter, string reason);
}
