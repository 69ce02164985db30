using Microsoft.Extensions.Hosting.Systemd;
using OrleansStore.Datacenters.Time;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;
using OrleansStore.Silo.Tracing;

namespace OrleansStore.Silo.Hosting;

/// <summary>Runs the process: starts its datacenters, announces when they are ready, waits for a signal or a failure, and stops them in a safe order.</summary>
internal static class SiloProcess
{
    // Together below the 10 s that service managers commonly grant between SIGTERM and SIGKILL.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan EngineTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Runs until a signal asks the process to stop or a datacenter cannot go on.</summary>
    /// <param name="settings">The settings of the process.</param>
    /// <param name="output">Receives the ready lines.</param>
    /// <param name="errors">Receives the reason for a failure.</param>
    public static async Task<ExitCode> RunAsync(SiloSettings settings, TextWriter output, TextWriter errors)
    {
        using var signals = new StopSignals();
        using var guard = new MemoryGuard();
        var isEnding = false;
        using var loggers = ConsoleLogging.Create(settings.LogLevel, settings.LogFormat, () => Volatile.Read(ref isEnding));
        var hosts = new DatacenterHost?[settings.Datacenters.Count];
        var isStarting = true;
        try
        {
            var time = new SteadyTimeProvider(new BootTimeProvider());
            var announcer = new ReadyAnnouncer(output, loggers, time, settings.Datacenters.Count, settings.DataDirectory);
            using var traces = settings.Tracing is { } tracing ? new TraceExport(tracing, loggers) : null;
            using var callers = CallerLimits.Create(settings, loggers, time);
            await StartAsync(settings.Datacenters.Select(datacenter => Task.Run(() => StartOneAsync(datacenter, StartRetry.FirstStartLimit))), hosts);

            isStarting = false;
            using var memory = new IdleMemory(() => hosts.OfType<DatacenterHost>().Select(static host => host.Activity), time);
            var notifying = new ServiceNotifier(new SystemdNotifier(), () => FindObstacle(hosts), loggers.CreateLogger("OrleansStore.Silo"), time)
                .RunAsync(signals.Requested);
            while (await ServeAsync([.. hosts.OfType<DatacenterHost>()], signals.Requested, callers.Descriptors.Completion, announcer) is { } outdated)
            {
                // This silo was evicted, or its data was restored or is damaged. It restarts to get a new identity, while the others keep running.
                var i = Array.IndexOf(hosts, outdated);
                hosts[i] = null;
                await outdated.DisposeAsync();
                hosts[i] = await StartOneAsync(settings.Datacenters[i], limit: null);
            }

            await notifying;
            await StopAsync([.. hosts.OfType<DatacenterHost>()], () => Volatile.Write(ref isEnding, true));
            return ExitCode.Stopped;

            Task<DatacenterHost?> StartOneAsync(DatacenterSettings datacenter, TimeSpan? limit) => new StartRetry(signals.Requested, loggers, time)
                .RunAsync(() => DatacenterHost.StartAsync(datacenter, RequestTimeout, callers, loggers, time), limit);
        }
        catch (OperationCanceledException) when (signals.Requested.IsCompleted)
        {
            // The signal came while a silo was waiting for its seed.
            return ExitCode.Stopped;
        }
        catch (Exception exception)
        {
            // The edge of the process: every failure gets a message and a code.
            var failure = Failure.Of(exception, isStarting);
            await errors.WriteLineAsync(failure.Message);
            return failure.Code;
        }
        finally
        {
            await Task.WhenAll(hosts.OfType<DatacenterHost>().Select(host => host.DisposeAsync().AsTask()));
        }
    }

    private static string? FindObstacle(DatacenterHost?[] hosts) => hosts
        .Select(static host => host is null ? "A datacenter is restarting." : host.Store.NotReadyReason)
        .FirstOrDefault(static reason => reason is not null);

    /// <summary>Waits for all datacenters, which start at the same time.</summary>
    /// <param name="starts">The start tasks, in order.</param>
    /// <param name="hosts">Receives the datacenters that started, even if another one failed, so that the caller can stop them.</param>
    private static async Task StartAsync(IEnumerable<Task<DatacenterHost?>> starts, DatacenterHost?[] hosts)
    {
        var all = starts.ToArray();
        await Task.WhenAll(all).ContinueWith(static _ => { }, TaskScheduler.Default);
        for (var i = 0; i < all.Length; i++)
        {
            hosts[i] = all[i].IsCompletedSuccessfully ? all[i].Result : null;
        }

        await Task.WhenAll(all);
    }

    /// <returns>A datacenter that must restart, or null if a signal asked the process to stop.</returns>
    private static async Task<DatacenterHost?> ServeAsync(DatacenterHost[] hosts, Task stopRequested, Task descriptors, ReadyAnnouncer announcer)
    {
        using var stop = new CancellationTokenSource();
        var announcing = Task.WhenAll(hosts.Select(host => announcer.AnnounceAsync(host, stop.Token)));
        var ended = await Task.WhenAny([stopRequested, descriptors, .. hosts.Select(host => host.Completion)]);
        await stop.CancelAsync();
        await announcing;
        if (ended.Exception?.GetBaseException() is StoreException { Code: ErrorCode.DataOutdated }
            || hosts.Any(host => host.Completion == ended && host.CanRejoin))
        {
            return hosts.First(host => host.Completion == ended);
        }

        await ended;
        return ended == stopRequested ? null : throw new InvalidOperationException("A datacenter stopped unexpectedly.");
    }

    // 1. No datacenter takes new requests; those under way are finished while all engines still serve each other.
    // 2. The engines hand leadership over, each to those that are left, and close their logs.
    private static async Task StopAsync(DatacenterHost[] hosts, Action onRequestsStopped)
    {
        await Task.WhenAll(hosts.Select(host => host.StopRequestsAsync()));
        onRequestsStopped();
        foreach (var host in hosts)
        {
            await host.StopEngineAsync(EngineTimeout);
        }
    }
}
