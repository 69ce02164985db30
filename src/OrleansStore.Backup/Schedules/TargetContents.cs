using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Backup.Schedules;

/// <summary>The facts about a store's folder that decide which work is due. Rescues are ignored.</summary>
/// <param name="Schedule">The schedule, if one is set.</param>
/// <param name="HasScheduleObject">Whether a schedule was ever set, even if it is now off.</param>
/// <param name="Newest">The newest backup.</param>
/// <param name="NewestVerified">The newest backup that passed verification.</param>
/// <param name="Damaged">The number of backups that failed verification.</param>
internal sealed record TargetContents(BackupSchedule? Schedule, bool HasScheduleObject, BackupId? Newest, BackupId? NewestVerified, int Damaged)
{
    /// <summary>The summary of the newest backup that has a readable one.</summary>
    public BackupSummary? Summary { get; init; }

    /// <summary>Whether a rescue is at least as new as every backup.</summary>
    public bool EndsWithRescue { get; init; }

    public static async Task<TargetContents> ReadAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        var (schedule, isStored) = await BackupSchedule.ReadAsync(folder, cancellationToken);
        var all = await folder.ListIdsAsync(Area.Manifests, cancellationToken);
        var backups = all.FindAll(id => !id.IsRescue);
        var verified = backups.Intersect(await folder.ListIdsAsync(Area.Verified, cancellationToken));
        var damaged = backups.Intersect(await folder.ListIdsAsync(Area.Damaged, cancellationToken));
        return new(schedule, isStored, backups.Cast<BackupId?>().LastOrDefault(), verified.Cast<BackupId?>().LastOrDefault(), damaged.Count())
        {
            Summary = await folder.FindNewestSummaryAsync(backups, cancellationToken),
            EndsWithRescue = all.Exists(id => id.IsRescue && id.UnixSeconds >= backups.LastOrDefault().UnixSeconds),
        };
    }

    /// <summary>Whether a scheduled backup is due. A backup that excludes more keyspaces than the schedule does not postpone it.</summary>
    public bool IsDue(DateTimeOffset now) => Schedule is { } schedule
        && (schedule.IsDue(Newest, now) || Summary?.Excluded?.Except(schedule.Excluded).Any() == true);
}
