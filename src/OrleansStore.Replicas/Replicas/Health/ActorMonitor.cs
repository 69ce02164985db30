using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Rescues the requests whose calls to their actors were lost, and reports calls that keep failing. Safe for concurrent use.</summary>
/// <remarks>Single failures are normal while a silo starts, stops or dies.</remarks>
internal sealed partial class ActorMonitor(LoadedHosts loaded, TurnScheduler scheduler, SiloClock clock, ILogger logger)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);

    // A longer time without a failure ends a series.
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private (MonotonicTime First, MonotonicTime Last, string Reason)? _series;
    private MonotonicTime _nextCheck;
    private long _failures;

    public long FailureCount => Interlocked.Read(ref _failures);

    /// <summary>The warning; null unless calls have been failing for a while.</summary>
    public ReadinessReason? Warning
    {
        get
        {
            lock (_gate)
            {
                return _series is var (first, last, reason) && last - first >= WarnAfter && clock.Now - last <= MaxGap
                    ? new(ReadinessCodes.GrainCallsFailing, $"Calls to bucket grains have been failing for {(last - first).TotalSeconds:0} s: {reason}", false)
                    : null;
            }
        }
    }

    public void Tick()
    {
        scheduler.Wake();
        if (clock.Now < _nextCheck)
        {
            return;
        }

        _nextCheck = clock.Now + CheckInterval;
        foreach (var (bucket, host) in loaded.All)
        {
            if (host.Inbox.DeliverOverdue())
            {
                ReportFailure($"The call to bucket {bucket} did not arrive within a second.");
            }
        }
    }

    public void ReportFailure(string reason)
    {
        Interlocked.Increment(ref _failures);
        bool becomesLasting;
        lock (_gate)
        {
            var now = clock.Now;
            var (first, last) = _series is { } series && now - series.Last <= MaxGap ? (series.First, series.Last) : (now, now);
            (_series, becomesLasting) = ((first, now, reason), last - first < WarnAfter && now - first >= WarnAfter);
        }

        if (becomesLasting)
        {
            LogFailing(logger, reason);
        }
    }

    [LoggerMessage(6612, LogLevel.Warning, "Calls to bucket grains keep failing: {Reason} The log level debug shows what Orleans reports")]
    private static partial void LogFailing(ILogger logger, string reason);
}
