using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Schedules;

namespace OrleansStore.Backup.Requests;

/// <summary>The backups of one store in one target, around a time. It reads only the summaries that are near that time. Rescues are ignored.</summary>
internal sealed class BackupTimeline
{
    /// <summary>The most backups that a search for a usable one reads in each direction.</summary>
    public const int MaxSearched = 64;

    private readonly StoreFolder _folder;
    private readonly List<BackupId> _ids;
    private readonly BackupSchedule? _schedule;
    private int _last;

    private BackupTimeline(string target, StoreFolder folder, List<BackupId> ids, BackupSchedule? schedule) =>
        (Target, _folder, _ids, _schedule) = (target, folder, ids, schedule);

    public string Target { get; }

    public StoreId Store => _folder.Store;

    /// <summary>The newest backup whose cut is not after the time, whatever its state; null if there is none.</summary>
    public ListedBackup? Last { get; private set; }

    /// <summary>How long before the requested time a backup may have been taken. A longer gap means that backups failed or were pruned.</summary>
    public TimeSpan Coverage => (_schedule?.Every ?? TimeSpan.Zero) + BackupPeriods.MaxDelay;

    /// <summary>Returns null if the folder has no backups.</summary>
    public static async Task<BackupTimeline?> ReadAsync(string target, StoreFolder folder, DateTimeOffset time, CancellationToken cancellationToken)
    {
        List<BackupId> ids = [.. (await folder.ListIdsAsync(Area.Manifests, cancellationToken)).Where(id => !id.IsRescue).OrderBy(id => id.UnixSeconds)];
        if (ids.Count == 0)
        {
            return null;
        }

        // An id has the time at which its run began, which precedes the cut. So no later id qualifies, and usually the last or the one before it does.
        var timeline = new BackupTimeline(target, folder, ids, await ReadScheduleAsync(folder, cancellationToken));
        for (timeline._last = ids.FindLastIndex(id => id.Time <= time); timeline._last >= 0; timeline._last--)
        {
            if (await BackupCatalog.DescribeAsync(folder, ids[timeline._last], hasMarker: true, cancellationToken) is { } backup && backup.Time <= time)
            {
                timeline.Last = backup;
                break;
            }
        }

        return timeline;
    }

    /// <summary>Returns the reason why a backup cannot restore a keyspace, or the whole store for null. Returns null if it can.</summary>
    public (ErrorCode Code, string Text)? FindFlaw(ListedBackup backup, string? keyspace) => backup switch
    {
        { Summary: null } => (ErrorCode.BackupDamaged, "cannot be read"),
        { Damage: not null } => (ErrorCode.BackupDamaged, "is damaged"),
        { Summary.IsPartial: true } => (ErrorCode.BackupDamaged, "is partial"),
        { Summary: var summary } when keyspace is not null => summary.Keyspaces.Contains(keyspace)
            ? null
            : (ErrorCode.NotFound, summary.Excluded?.Contains(keyspace) == true ? $"excludes the keyspace {keyspace}" : $"has no keyspace {keyspace}"),

        // The operator has decided that the store does without the keyspaces that its schedule excludes.
        { Summary.Excluded: { } excluded } when excluded.Except(_schedule?.Excluded ?? []).ToList() is [_, ..] lacking =>
            (ErrorCode.NotFound, $"excludes {string.Join(", ", lacking)}"),
        _ => null,
    };

    /// <summary>Returns the nearest backup without a flaw that is not after the time, or the nearest one after it.</summary>
    public async Task<ListedBackup?> FindUsableAsync(bool isAfter, string? keyspace, CancellationToken cancellationToken)
    {
        var ids = isAfter ? _ids.Skip(_last + 1) : _ids.Take(_last + 1).Reverse();
        foreach (var batch in ids.Take(MaxSearched).Chunk(8))
        {
            var backups = await Task.WhenAll(batch.Select(id => BackupCatalog.DescribeAsync(_folder, id, hasMarker: true, cancellationToken)));
            if (Array.Find(backups, backup => backup is not null && FindFlaw(backup, keyspace) is null) is { } usable)
            {
                return usable;
            }
        }

        return null;
    }

    private static async Task<BackupSchedule?> ReadScheduleAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        try
        {
            return (await BackupSchedule.ReadAsync(folder, cancellationToken)).Schedule;
        }
        catch (StoreException damage) when (damage.Code == ErrorCode.BackupDamaged)
        {
            // A damaged schedule must not prevent a restore. Without one, the rules are only stricter.
            return null;
        }
    }
}
