using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Schedules;

/// <summary>One run of a schedule: the backup, and the verification and pruning that follow it.</summary>
internal sealed class ScheduledRun(BackupService service, StoreFolder folder, RunningOperation operation, bool isStandby)
{
    // All targets share the lock. Without a place in its queue, a schedule could meet the run of a frequent one at every attempt.
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StandbyDelay = TimeSpan.FromSeconds(5);

    private readonly BackupJobs _jobs = new(service, folder, operation);
    private (BackupSummary Backup, BackupSchedule Schedule, bool IsVerificationDue)? _taken;

    public async Task RunAsync(CancellationToken stopping)
    {
        await (isStandby ? TakeOverAsync(stopping) : TryCreateAsync(LockWait, stopping));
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

    // If the lock is held, the runner may be late only because it is pruning. A new runner would copy everything, so the old one gets the next turn.
    private async Task TakeOverAsync(CancellationToken stopping)
    {
        if (!await TryCreateAsync(TimeSpan.Zero, stopping)
            && await RunnerLock.TryRunAsync(service.Store, service.Time, LockWait, static (_, _) => Task.CompletedTask, stopping))
        {
            await Task.Delay(StandbyDelay, service.Time, stopping);
            await TryCreateAsync(LockWait, stopping);
        }
    }

    private Task<bool> TryCreateAsync(TimeSpan wait, CancellationToken stopping) =>
        RunnerLock.TryRunAsync(service.Store, service.Time, wait, CreateIfDueAsync, stopping);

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
