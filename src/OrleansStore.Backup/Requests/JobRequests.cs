using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service;

namespace OrleansStore.Backup.Requests;

/// <summary>A request that starts an operation on a folder.</summary>
internal abstract class JobRequest : BackupRequest<OperationStatus>
{
    protected static OperationStatus Start(
        BackupService service, string kind, string target, StoreFolder folder, BackupId? backup, Func<BackupJobs, CancellationToken, Task> work)
    {
        var started = service.Operations.Start(kind, target, backup, (operation, cancellationToken) =>
        {
            operation.Step = "waiting";
            return work(new BackupJobs(service, target, folder, operation), cancellationToken);
        });

        // The check updates the metrics.
        _ = CheckWhenEndedAsync();
        return started;

        async Task CheckWhenEndedAsync()
        {
            await service.Operations.WaitAsync(started.Id, Timeout.InfiniteTimeSpan, CancellationToken.None);
            service.CheckScheduleSoon(target);
        }
    }
}

/// <summary>Starts a backup. It waits for another one to the same target to end.</summary>
internal sealed class CreateBackupRequest(string? target, BackupSpec? spec = null) : JobRequest
{
    public override string OperationName => "create-backup";

    public override string ChangeDescription => $"a backup to {Describe(target)}"
        + (spec?.AllowsPlaintext == true ? ", allowing plaintext" : null) + (spec?.IsNewTarget == true ? ", as a new target" : null)
        + (spec?.IsFull == true ? ", in full" : null);

    protected override Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        BackupSpec.CheckExcluded(spec?.Excluded ?? [], Router.Map.Topology);
        var name = service.NameOf(target);
        return Task.FromResult(Start(service, "backup", name, service.Folder(name), backup: null, (jobs, token) =>
            service.LockOf(name).RunAsync((held, inner) => CreateAsync(jobs, held, inner), token)));
    }

    private async Task CreateAsync(BackupJobs jobs, RunnerLock held, CancellationToken cancellationToken)
    {
        var whole = (spec ?? new BackupSpec()) with
        {
            IsFrequent = await BackupSchedule.TryReadAsync(jobs.Folder, cancellationToken) is { IsFrequent: true },
            Excluded = [.. (await BackupSchedule.ReadExcludedAsync(jobs.Folder, cancellationToken)).Union(spec?.Excluded ?? [])],
        };
        if (await jobs.CreateAsync(held, whole, cancellationToken) is { IsPartial: true } backup)
        {
            throw BackupJobs.PartialFailure(backup);
        }
    }
}

/// <summary>Starts the verification of a backup of any store. It needs no lock, and so no majority.</summary>
internal sealed class VerifyBackupRequest(BackupId id, string? target) : JobRequest
{
    public override string OperationName => "verify-backup";

    public override string ChangeDescription => $"verification of backup {id}";

    protected override async Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (name, folder) = await service.FindAsync(id, target, RetryTime, cancellationToken);
        return Start(service, "verify", name, folder, id, (jobs, token) => jobs.VerifyAsync(id, token));
    }
}

/// <summary>Starts the deletion of a backup of this store.</summary>
internal sealed class DeleteBackupRequest(BackupId id, string? target) : JobRequest
{
    public override string OperationName => "delete-backup";

    public override string ChangeDescription => $"deletion of backup {id}";

    protected override async Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (name, folder) = await service.FindAsync(id, target, RetryTime, cancellationToken);
        return folder.Store == service.StoreId
            ? Start(service, "delete", name, folder, id, (jobs, token) => jobs.DeleteAsync(id, token))
            : throw new StoreException(
                ErrorCode.Unsafe, $"Backup {id} belongs to another store, so it was not deleted. If that store is gone, remove its folder yourself.");
    }
}

/// <summary>Starts to prune the backups of this store in a target.</summary>
/// <param name="target">The target; null for the only one.</param>
/// <param name="retention">The backups to keep; null for those that the schedule keeps.</param>
/// <param name="isDryRun">Whether to report only what would be deleted.</param>
internal sealed class PruneBackupsRequest(string? target, Retention? retention, bool isDryRun) : JobRequest
{
    /// <inheritdoc cref="Pruner.TrustsClock"/>
    public bool TrustsClock { get; init; }

    public override string OperationName => "prune-backups";

    public override string? ChangeDescription =>
        isDryRun ? null : $"pruning of {Describe(target)} to {retention?.ToString() ?? "its schedule"}{(TrustsClock ? ", trusting the clock" : null)}";

    protected override async Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (name, folder) = (service.NameOf(target), service.Folder(target));
        var schedule = retention is null
            ? (await BackupSchedule.ReadAsync(folder, cancellationToken)).Schedule
            : await BackupSchedule.TryReadAsync(folder, cancellationToken);
        var keep = retention ?? schedule?.Keep ?? throw new StoreException(
            ErrorCode.BadRequest, $"The target {name} has no schedule, so name the backups to keep, for example with --keep 24h,14d,8w.");
        return Start(service, "prune", name, folder, backup: null, (jobs, token) => jobs.PruneAsync(keep, schedule?.Every, isDryRun, TrustsClock, token));
    }
}
