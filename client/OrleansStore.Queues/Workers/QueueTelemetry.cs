using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Queues.Workers;

/// <summary>The spans, metrics and log messages of queues. None contains the value of a job.</summary>
internal static partial class QueueTelemetry
{
    private const string Name = "OrleansStore.Queues";
    private const string QueueTag = "messaging.destination.name";

    private static readonly ActivitySource Source = new(Name);
    private static readonly Meter Meter = new(Name);
    private static readonly Counter<long> Claims = Meter.CreateCounter<long>("orleansstore.queue.claims", "{claim}", "Jobs that were claimed.");
    private static readonly Counter<long> Attempts = Meter.CreateCounter<long>("orleansstore.queue.attempts", "{attempt}", "Attempts that have ended.");
    private static readonly Gauge<long> Jobs = Meter.CreateGauge<long>("orleansstore.queue.jobs", "{job}", "The waiting, running and dead jobs.");
    private static readonly Gauge<double> Age = Meter.CreateGauge<double>("orleansstore.queue.oldest_age", "s", "How long the first waiting job has been due.");

    public static bool WantsStatistics => Jobs.Enabled || Age.Enabled;

    public static void CountClaims(string queue, int jobs) => Claims.Add(jobs, new(QueueTag, queue), new("outcome", "won"));

    public static void CountAttempt(string queue, string outcome) => Attempts.Add(1, new(QueueTag, queue), new("outcome", outcome));

    public static void Record(string queue, QueueStatistics statistics)
    {
        var tag = new KeyValuePair<string, object?>(QueueTag, queue);
        Jobs.Record(statistics.Waiting, tag, new("state", "waiting"));
        Jobs.Record(statistics.Running, tag, new("state", "running"));
        Jobs.Record(statistics.Dead, tag, new("state", "dead"));
        Age.Record(statistics.OldestAge.TotalSeconds, tag);
    }

    public static Activity? StartProcessing(string queue, ClaimedJob job)
    {
        // A job does not belong to the trace in which its worker was started.
        Activity.Current = null;
        _ = ActivityContext.TryParse(job.Trace, traceState: null, isRemote: true, out var parent);
        return Source.StartActivity($"process {queue}", ActivityKind.Consumer, parent)?.SetTag(QueueTag, queue)
            .SetTag("orleansstore.queue.attempt", job.Attempt);
    }

    [LoggerMessage(1, LogLevel.Warning, "Attempt {Attempt} of {MaxAttempts} at the job '{Job}' of the queue '{Queue}' failed.")]
    public static partial void AttemptFailed(this ILogger logger, Exception error, int attempt, int maxAttempts, string job, string queue);

    [LoggerMessage(2, LogLevel.Error, "The job '{Job}' of the queue '{Queue}' is now a dead letter. Retry or delete it.")]
    public static partial void Buried(this ILogger logger, string job, string queue);

    [LoggerMessage(3, LogLevel.Warning, "The claim on the job '{Job}' of the queue '{Queue}' could not be renewed. Its handler is cancelled when it ends.")]
    public static partial void RenewalFailed(this ILogger logger, Exception error, string job, string queue);

    [LoggerMessage(4, LogLevel.Warning, "A request of a worker of the queue '{Queue}' failed. Its jobs stay in the queue.")]
    public static partial void Interrupted(this ILogger logger, Exception error, string queue);
}
