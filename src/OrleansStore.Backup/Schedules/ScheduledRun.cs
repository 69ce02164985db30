using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Schedules;

/// <summary>One run of a schedule: the backup, and the verification and pruning that follow it.</summary>
internal sealed class ScheduledRun(BackupService service, StoreFolder folder, RunningOperation operation)
{
    // All targets share the lock. Without a place in its queue, a schedule could meet the run of a frequent one at every attempt.
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(30);

    private readonly BackupJobs _jobs = new(service, folder, operation);
    private (BackupSummary Backup, BackupSchedule Schedule, bool IsVerificationDue)? _taken;

    public async Task RunAsync(CancellationToken stopping)
    {
        await RunnerLock.TryRunAsync(service.Store, service.Time, LockWait, CreateIfDueAsync, stopping);
        if (_taken is not var (backup, schedule, isVerificationDue))
        {
            operation.AddNote("Nothing was done, because another operation holds the lock or has just made this backup.");
            return;
        }

        // Nothing is pruned until a due verification has passed, because the older backups may be the only intact ones.
        // A frequent schedule cannot wait for that, so its scheduler verifies in another operation.
        await (isVerificationDue && !schedule.IsFrequent ? _jobs.VerifyAsync(backup.Id, stopping) : Task.CompletedTask);
        if (!schedule.IsFrequent || (!isVerificationDue && service.Upkeep.TryBeginPruning(folder)))
        {
            await service.ExclusiveAsync((held, token) => _jobs.PruneAsync(held, schedule.Keep, isDryRun: false, token), stopping);
        }

        if (backup.IsPartial)
        {
            throw BackupJobs.PartialFailure(backup);
        }
    }

    private async Task CreateIfDueAsync(RunnerLock held, CancellationToken cancellationToken)
    {
        var (contents, datacenter) = (await TargetContents.ReadAsync(folder, cancellationToken), service.Store.Datacenter);
        if (contents.Schedule is not { } schedule || !contents.IsDue(service.Time.GetUtcNow(), datacenter))
        {
            return;
        }

        if (!held.IsHeld && contents.EndsWithRescue)
        {
            // Each further backup would be a full one that is never pruned.
            throw new StoreException(ErrorCode.DiskFull, "The store is too full to grant a lock. The newest rescue in the target has its data. Add space.");
        }

        var spec = new BackupSpec { Excluded = schedule.Excluded, IsFrequent = schedule.IsFrequent, Runner = datacenter };
        _taken = (await _jobs.CreateAsync(held, spec, cancellationToken), schedule, contents.IsVerificationDue(service.Time.GetUtcNow()));
    }
}
