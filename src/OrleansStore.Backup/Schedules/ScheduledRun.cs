using OrleansStore.Archive.Folders;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Schedules;

/// <summary>One run of a schedule: the backup, and the verification and pruning that follow it.</summary>
internal sealed class ScheduledRun(BackupService service, StoreFolder folder, RunningOperation operation)
{
    private readonly BackupJobs _jobs = new(service, folder, operation);

    public async Task RunAsync(CancellationToken stopping)
    {
        await RunnerLock.TryRunAsync(service.Store, service.Time, TimeSpan.Zero, RunIfDueAsync, stopping);
        if (operation.Backup is null)
        {
            operation.AddNote("Nothing was done, because another operation holds the lock or has just made this backup.");
        }
    }

    private async Task RunIfDueAsync(RunnerLock held, CancellationToken cancellationToken)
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
        var backup = await _jobs.CreateAsync(held, spec, cancellationToken);

        // Nothing is pruned until a due verification has passed, because the older backups may be the only intact ones.
        // A frequent schedule cannot wait for that, so its scheduler verifies in another operation.
        var isVerificationDue = contents.IsVerificationDue(service.Time.GetUtcNow());
        await (isVerificationDue && !schedule.IsFrequent ? _jobs.VerifyAsync(backup.Id, cancellationToken) : Task.CompletedTask);
        if (!schedule.IsFrequent || (!isVerificationDue && service.Upkeep.TryBeginPruning(folder)))
        {
            await _jobs.PruneAsync(held, schedule.Keep, isDryRun: false, cancellationToken);
        }

        if (backup.IsPartial)
        {
            throw BackupJobs.PartialFailure(backup);
        }
    }
}
