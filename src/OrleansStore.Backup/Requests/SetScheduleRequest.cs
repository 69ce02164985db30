using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service;

namespace OrleansStore.Backup.Requests;

/// <summary>Sets the schedule of a target, or turns it off with null. A backup that is due then starts at once.</summary>
internal sealed class SetScheduleRequest(string target, BackupSchedule? schedule) : BackupRequest<BackupSchedule?>
{
    /// <summary>Whether the exclusions of the target replace those of the given schedule.</summary>
    public bool KeepsExclusions { get; init; }

    public override string OperationName => "set-backup-schedule";

    public override string ChangeDescription =>
        $"the schedule of {Describe(target)}: {(schedule is null ? "off" : $"every {Durations.Format(schedule.Every)}, keep {schedule.Keep}")}";

    protected override async Task<BackupSchedule?> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        BackupSpec.CheckExcluded(schedule?.Excluded ?? [], Router.Map.Topology);
        if (schedule?.Every < TimeSpan.FromMinutes(1))
        {
            RequireListable(schedule);
        }

        await service.Guard.CheckAsync(service.Folder(target), cancellationToken);
        var stored = schedule is not null && KeepsExclusions
            ? schedule with { Excluded = await BackupSchedule.ReadExcludedAsync(service.Folder(target), cancellationToken) }
            : schedule;
        await BackupSchedule.WriteAsync(service.Folder(target), stored, cancellationToken);
        service.CheckScheduleSoon(target);
        return stored;
    }

    // Each run lists all manifests, so too many would stop the schedule and its pruning. Longer intervals were released without a limit.
    private static void RequireListable(BackupSchedule schedule)
    {
        var maxHours = (int)(BackupCatalog.MaxFolded * schedule.Every).TotalHours;
        if (schedule.Keep.Hours > maxHours)
        {
            throw new StoreException(
                ErrorCode.BadRequest,
                $"A schedule of {Durations.Format(schedule.Every)} can keep all its backups for at most {maxHours}h. Keep daily ones after that.");
        }
    }
}
