using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;

namespace OrleansStore.Backup.Schedules;

/// <summary>The facts about a store's folder that decide which work is due. Rescues are ignored.</summary>
/// <param name="Schedule">The schedule, which may be the default one; null if it is off.</param>
/// <param name="HasScheduleObject">Whether a schedule was ever set, even if it is now off.</param>
/// <param name="Newest">The newest backup.</param>
/// <param name="NewestVerified">The newest backup that passed verification.</param>
/// <param name="Damaged">The number of backups that failed verification.</param>
internal sealed record TargetContents(BackupSchedule? Schedule, bool HasScheduleObject, BackupId? Newest, BackupId? NewestVerified, int Damaged)
{
    // A new runner copies everything, so other datacenters take over only after this many missed intervals.
    private const int StandbyIntervals = 2;

    // The search for a restorable backup reads at most this many summaries.
    private const int MaxSearched = 64;

    // Other schedules are checked once a minute. Without this allowance, each backup would begin one check later than the last.
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan VerifyInterval = TimeSpan.FromDays(7);

    /// <summary>The summary of the newest backup that is neither partial nor known to be damaged; null if none of the latest is.</summary>
    public BackupSummary? Restorable { get; init; }

    /// <summary>The summary of the newest backup that has a readable one.</summary>
    public BackupSummary? Summary { get; init; }

    /// <summary>Whether a rescue is at least as new as every backup.</summary>
    public bool EndsWithRescue { get; init; }

    /// <summary>The backups that existed when all contents were read, oldest first.</summary>
    private List<BackupId> Listed { get; init; } = [];

    public static async Task<TargetContents> ReadAsync(StoreFolder folder, CancellationToken cancellationToken) =>
        await ReadAsync(folder, await BackupSchedule.ReadAsync(folder, cancellationToken), cancellationToken);

    public static async Task<TargetContents> ReadAsync(StoreFolder folder, (BackupSchedule? Schedule, bool IsStored) read, CancellationToken cancellationToken)
    {
        var (schedule, isStored) = read;
        schedule = isStored ? schedule : BackupSchedule.Default with { Excluded = await BackupSchedule.ReadExcludedAsync(folder, cancellationToken) };
        var all = await folder.ListIdsAsync(Area.Manifests, cancellationToken);
        var backups = all.FindAll(id => !id.IsRescue);
        var verified = backups.Intersect(await folder.ListIdsAsync(Area.Verified, cancellationToken));
        var damaged = backups.Intersect(await folder.ListIdsAsync(Area.Damaged, cancellationToken)).ToList();
        var summary = await folder.FindNewestSummaryAsync(backups, cancellationToken);
        return new(schedule, isStored, backups.Cast<BackupId?>().LastOrDefault(), verified.Cast<BackupId?>().LastOrDefault(), damaged.Count)
        {
            Summary = summary,
            Listed = backups,
            Restorable = await FindRestorableAsync(folder, backups.Except(damaged), summary, cancellationToken),
            EndsWithRescue = all.Exists(id => id.IsRescue && id.UnixSeconds >= backups.LastOrDefault().UnixSeconds),
        };
    }

    /// <summary>Returns the time of the next scheduled backup, which may have passed; null without a schedule.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="datacenter">The datacenter that would take it; null for the one that comes first.</param>
    public DateTimeOffset? NextDue(DateTimeOffset now, string? datacenter = null)
    {
        // A backup that excludes more keyspaces than the schedule does not postpone the next one.
        if (Schedule is not { } schedule || Summary?.Excluded?.Except(schedule.Excluded).Any() == true)
        {
            return Schedule is null ? null : now;
        }

        var due = schedule.NextDue(Newest, now);
        if (!schedule.IsFrequent || Summary is not { Ended: { } ended } summary || ended > now + schedule.Every)
        {
            return due;
        }

        // Splits and moves wait for backups, so a slow run is followed by a rest of its own length, up to one interval.
        var rested = ended + TimeSpan.FromTicks(Math.Clamp((ended - summary.Id.Time).Ticks, 0, schedule.Every.Ticks));
        return (rested > due ? rested : due) + (datacenter is not null && IsStandby(datacenter) ? StandbyIntervals * schedule.Every : TimeSpan.Zero);
    }

    /// <summary>Returns whether another datacenter runs a frequent schedule.</summary>
    public bool IsStandby(string datacenter) => Schedule is { IsFrequent: true } && Summary is { Runner: { } runner } && runner != datacenter;

    public bool IsDue(DateTimeOffset now, string datacenter) => NextDue(now, datacenter) <= (Schedule is { IsFrequent: true } ? now : now + Allowance);

    public bool IsVerificationDue(DateTimeOffset now) => NewestVerified is not { } verified || (now - verified.Time).Duration() >= VerifyInterval;

    /// <summary>Returns the reason why pruning keeps expired backups, or null. It goes by the ids alone, so it takes all backups for intact.</summary>
    public string? ExplainWaitingPruning(DateTimeOffset now) => Schedule is { IsDefault: false, Keep: var keep, Every: var every }
        ? TimeGaps.Spare([.. Listed.SkipLast(1).Except(keep.Select(Listed, [], now)).Where(id => id != NewestVerified)], Listed, [[]], keep, every, now)
        : null;

    private static async Task<BackupSummary?> FindRestorableAsync(
        StoreFolder folder, IEnumerable<BackupId> undamaged, BackupSummary? known, CancellationToken cancellationToken)
    {
        foreach (var id in undamaged.Reverse().Take(MaxSearched))
        {
            if ((id == known?.Id ? known : await folder.TryReadSummaryAsync(id, cancellationToken)) is { IsPartial: false } summary)
            {
                return summary;
            }
        }

        return null;
    }
}
