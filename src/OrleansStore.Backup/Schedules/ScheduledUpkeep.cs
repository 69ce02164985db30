using Microsoft.Extensions.Logging;
using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Schedules;

/// <summary>Verifies, checks and prunes a target with a schedule, in an operation beside its backups. Only its scheduler calls it.</summary>
/// <param name="service">The backups of this process.</param>
/// <param name="target">The name of the target.</param>
/// <param name="ended">Called when an operation has ended.</param>
internal sealed partial class ScheduledUpkeep(BackupService service, string target, Func<Task> ended)
{
    private static readonly TimeSpan FrequentInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);

    private readonly ILogger _logger = service.Environment.Logger;
    private long? _beganAt;
    private long? _unfinishedAt;
    private bool _isRunning;
    private bool _followsBackup;

    /// <summary>The reason why the last operation failed, or null.</summary>
    public string? Error { get; private set; }

    /// <summary>Notes a backup by this scheduler. A schedule that is not frequent prunes after each.</summary>
    public void NoteBackup() => _followsBackup = true;

    public void StartIfDue(TargetContents contents)
    {
        if (contents is not { Schedule: { } schedule, Summary: { } newest } || (schedule.IsFrequent && newest.Runner != service.Store.Datacenter))
        {
            (Error, _unfinishedAt, _followsBackup) = (null, null, false);
            return;
        }

        var verifies = contents.IsVerificationDue(service.Time.GetUtcNow());
        var isDue = _unfinishedAt is { } failed ? service.Time.GetElapsedTime(failed) >= RetryDelay
            : schedule.IsFrequent ? _beganAt is not { } last || service.Time.GetElapsedTime(last) >= FrequentInterval
            : _followsBackup;
        if (isDue && !_isRunning)
        {
            (_isRunning, _followsBackup, _beganAt) = (true, false, service.Time.GetTimestamp());
            _ = FollowAsync(schedule, newest.Id, verifies);
        }
    }

    private async Task FollowAsync(BackupSchedule schedule, BackupId newest, bool verifies)
    {
        var hasPruned = false;
        var started = service.Operations.Start("upkeep", target, newest, RunAsync, isScheduled: true);
        var status = await service.Operations.WaitAsync(started.Id, Timeout.InfiniteTimeSpan, CancellationToken.None);
        Error = status.Error is not { } error ? null
            : status.Step == "verifying" ? $"Nothing is pruned until a backup has passed its verification. {error.Message}"
            : $"The last pruning did not finish. {error.Message}";
        (_isRunning, _unfinishedAt) = (false, hasPruned ? null : service.Time.GetTimestamp());
        await ended();

        // Nothing is pruned while the newest backup is in doubt, because the older ones may be the only intact ones.
        async Task RunAsync(RunningOperation operation, CancellationToken stopping)
        {
            var jobs = new BackupJobs(service, target, service.Folder(target), operation) { PrunesOnlyAutomatic = schedule.IsDefault };
            await (verifies ? jobs.VerifyAsync(newest, stopping) : Task.CompletedTask);

            // The backups of other schedules check their predecessors themselves.
            if (verifies || !schedule.IsFrequent || await jobs.CheckAsync(newest, stopping))
            {
                if (await jobs.PruneAsync(schedule.Keep, schedule.Every, isDryRun: false, trustsClock: false, stopping) is { Doubt: { } doubt })
                {
                    LogPruningWaits(target, doubt);
                }

                hasPruned = true;
            }
        }
    }

    [LoggerMessage(9111, LogLevel.Warning, "The backup target {Target} keeps more than its retention. {Reason}")]
    private partial void LogPruningWaits(string target, string reason);
}
