using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Schedules;

/// <summary>One backup of a schedule.</summary>
internal sealed class ScheduledRun(BackupService service, string target, TargetView view, bool isStandby)
{
    // Without a place in the queue of the lock, a schedule could meet another operation at every attempt.
    private static readonly TimeSpan LockWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StandbyDelay = TimeSpan.FromSeconds(5);

    /// <summary>The backup that it has made, which may be partial.</summary>
    public BackupSummary? Taken { get; private set; }

    public async Task RunAsync(RunningOperation operation, CancellationToken stopping)
    {
        // This comes before the lock, so that a datacenter that cannot reach the target does not keep it from the others.
        var jobs = new BackupJobs(service, target, service.Folder(target), operation);
        await view.CheckScheduleAsync(jobs.Folder, stopping);
        await (isStandby ? TakeOverAsync(jobs, stopping) : TryCreateAsync(jobs, LockWait, stopping));
        if (Taken is null)
        {
            operation.AddNote("Nothing was done, because another operation holds the lock or has just made this backup.");
        }
        else if (Taken.IsPartial)
        {
            throw BackupJobs.PartialFailure(Taken);
        }
    }

    // If the lock is held, the runner may be late only because it waits for it too. A new runner would copy everything, so the old one goes first.
    private async Task TakeOverAsync(BackupJobs jobs, CancellationToken stopping)
    {
        if (!await TryCreateAsync(jobs, TimeSpan.Zero, stopping) && await service.LockOf(target).TryPassAsync(LockWait, stopping))
        {
            await Task.Delay(StandbyDelay, service.Time, stopping);
            await TryCreateAsync(jobs, LockWait, stopping);
        }
    }

    private Task<bool> TryCreateAsync(BackupJobs jobs, TimeSpan wait, CancellationToken stopping) =>
        service.LockOf(target).TryRunAsync(wait, (held, token) => CreateIfDueAsync(jobs, held, token), stopping);

    private async Task CreateIfDueAsync(BackupJobs jobs, RunnerLock held, CancellationToken cancellationToken)
    {
        var refreshed = held.IsHeld ? await view.TryRefreshAsync(jobs.Folder, cancellationToken) : null;
        var (contents, datacenter) = (refreshed ?? await view.ReadAsync(jobs.Folder, cancellationToken), service.Store.Datacenter);
        if (contents.Schedule is not { } schedule || !contents.IsDue(service.Time.GetUtcNow(), datacenter))
        {
            return;
        }

        if (!held.IsHeld && contents.EndsWithRescue)
        {
            // Each further backup would be a full one that is never pruned.
            throw new StoreException(ErrorCode.DiskFull, "The store is too full to grant a lock. The newest rescue in the target has its data. Add space.");
        }

        var spec = new BackupSpec
        {
            Excluded = schedule.Excluded,
            IsFrequent = schedule.IsFrequent,
            IsAutomatic = schedule.IsDefault,
            Runner = datacenter,
            Newest = refreshed?.Newest,
        };
        var knowsDamage = service.MemoryOf(target).Finding is not null;
        Taken = await jobs.CreateAsync(held, spec, cancellationToken);
        if (knowsDamage || Taken.Parent is null)
        {
            // There may be new markers of damage.
            view.Invalidate();
        }

        view.Add(Taken.Id.IsRescue ? null : Taken);
    }
}
