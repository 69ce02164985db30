using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;

namespace OrleansStore.Silo.Hosting;

/// <summary>Prints a line when a datacenter is ready. If that takes long, it logs what the datacenter is waiting for.</summary>
/// <param name="output">Receives one line per datacenter.</param>
/// <param name="loggers">Where the reasons for waiting are logged.</param>
/// <param name="time">The clock.</param>
/// <param name="count">How many datacenters the process has.</param>
/// <param name="dataDirectory">The data directory, or null if the data is in databases.</param>
internal sealed partial class ReadyAnnouncer(TextWriter output, ILoggerFactory loggers, TimeProvider time, int count, string? dataDirectory)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger = loggers.CreateLogger("OrleansStore.Silo");
    private readonly long _start = time.GetTimestamp();
    private readonly ConcurrentDictionary<DatacenterHost, bool> _announced = new();
    private int _announcedCount;

    /// <summary>Waits until a datacenter is ready, and announces it once. It uses the same condition as <c>/health/ready</c>.</summary>
    /// <param name="host">The datacenter.</param>
    /// <param name="stop">Ends the wait without an announcement.</param>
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
                // Count from now rather than from the last due time, because the engine may have taken long to start.
                LogWaits(host.Name, reason);
                nextReminder = elapsed + ReminderInterval;
            }

            await Task.Delay(CheckInterval, time, CancellationToken.None);
        }

        _announced[host] = true;
        foreach (var (protocol, front) in host.FrontAddresses)
        {
            await output.WriteLineAsync($"{protocol}: {host.Name} {front}", CancellationToken.None);
        }

        var seconds = time.GetElapsedTime(_start).TotalSeconds;
        await output.WriteLineAsync(
            string.Create(CultureInfo.InvariantCulture, $"ready: {host.Name} {host.Address} after {seconds:0.0} s"), CancellationToken.None);
        if (Interlocked.Increment(ref _announcedCount) == count)
        {
            var address = _announced.Keys.MinBy(static each => each.Name, StringComparer.Ordinal)!.Address;
            var trust = address.StartsWith("https:", StringComparison.Ordinal) ? "--cacert AUTHORITY_FILE " : string.Empty;
            await output.WriteLineAsync($"Web console: {address}/console/", CancellationToken.None);
            await output.WriteLineAsync(
                $"{(dataDirectory is null ? string.Empty : $"Data in {Path.GetFullPath(dataDirectory)}. ")}Try: " +
                $"curl {trust}-X PUT {address}/v1/kv/greeting -d hello", CancellationToken.None);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Datacenter} is not ready yet: {Reason}")]
    private partial void LogWaits(string datacenter, string reason);
}
