using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Hosting;

/// <summary>The log of the process: one line per event on stderr, so that stdout holds the ready lines alone.</summary>
internal static class ConsoleLogging
{
    private const string TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";

    /// <summary>Creates the loggers.</summary>
    /// <param name="level">
    /// The minimum level for the store's own events. Web server events are shown from Warning or from this level, whichever is higher.
    /// </param>
    /// <param name="format">How events are written.</param>
    /// <param name="isEnding">
    /// Whether the datacenters of the process are shutting down one by one. Only errors are shown then, because each datacenter would warn about those that
    /// have stopped.
    /// </param>
    /// <returns>The factory, which the caller owns. Disposing of it flushes the queued messages.</returns>
    public static ILoggerFactory Create(LogLevel level, LogFormat format, Func<bool> isEnding) => LoggerFactory.Create(logging =>
    {
        logging
            .SetMinimumLevel(level > LogLevel.Warning ? level : LogLevel.Warning)
            .AddFilter("OrleansStore", shown => shown >= level && (shown >= LogLevel.Error || !isEnding()))

            // With this category enabled ASP.NET Core creates an activity for every request.
            .AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None)

            // A taken port is reported once, as the reason why the process ends.
            .AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None)

            // Orleans logs its own messages under the names of our grain services.
            .AddFilter("OrleansStore.Grains.Silos", level > LogLevel.Warning ? level : LogLevel.Warning)
            .AddFilter("OrleansStore.Grains.Disks.DiskService", level > LogLevel.Warning ? level : LogLevel.Warning)

            // While a datacenter is away Orleans repeats its warnings; the links report that once. So they are shown only for debugging.
            .AddFilter("Orleans.", OrleansLevel(level))

            // A stopping silo cannot place the gateway grain for the peers that redial it, which Orleans logs with stack traces.
            .AddFilter("Polly", level > LogLevel.Error ? level : LogLevel.Error)
            .AddFilter("Orleans.Messaging", shown => shown >= level && shown >= (isEnding() ? LogLevel.Critical : OrleansLevel(level)))

            // Orleans logs one error here at every clean stop of several datacenters: a client that has stopped does not reconnect to a cluster that stopped
            // first.
            .AddFilter("Orleans.Messaging.ClientMessageCenter", LogLevel.Critical)
            .AddJsonConsole(console => (console.UseUtcTimestamp, console.TimestampFormat) = (true, TimestampFormat))
            .AddSimpleConsole(console =>
            {
                console.SingleLine = true;
                console.UseUtcTimestamp = true;
                console.TimestampFormat = TimestampFormat + " ";
                console.ColorBehavior = LoggerColorBehavior.Disabled;
            });
        logging.Services.Configure<ConsoleLoggerOptions>(console =>
        {
            console.LogToStandardErrorThreshold = LogLevel.Trace;

            // A log reader that hangs must not block the threads of the store. The logger reports how many messages it dropped.
            console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
            console.FormatterName = format == LogFormat.Json ? ConsoleFormatterNames.Json : ConsoleFormatterNames.Simple;
        });
    });

    private static LogLevel OrleansLevel(LogLevel level) => level <= LogLevel.Debug ? LogLevel.Information : level > LogLevel.Error ? level : LogLevel.Error;
}
