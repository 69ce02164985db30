using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Schedules;

namespace OrleansStore.Backup.Requests;

/// <summary>The backups of one store in one target, around a time. It reads only the summaries that are near that time. Rescues are ignored.</summary>
internal sealed class BackupTimeline
{
    /// <summary>The most backups that a search for a usable one reads in each direction.</summary>
    public const int MaxSearched = 64;

    private const int ConcurrentReads = 8;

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
        var timeline = new BackupTimeline(target, folder, ids, await BackupSchedule.TryReadAsync(folder, cancellationToken));
        for (timeline._last = ids.FindLastIndex(id => id.Time <= time); timeline._last >= 0; timeline._last--)
        {
            if (await BackupCatalog.DescribeAsync(folder, ids[timeline._last], hasMarker: true, cancellationToken) is { } backup && backup.Time <= time)
            {
                timeline.Last = await timeline.LocateDamageAsync(backup, cancellationToken);
                break;
            }
        }

        return timeline;
    }

    /// <summary>Returns the reason why a backup cannot restore a keyspace, or the whole store for null. Returns null if it can.</summary>
    public (ErrorCode Code, string Text)? FindFlaw(ListedBackup backup, string? keyspace) => backup switch
    {
        { Summary: null } => (ErrorCode.BackupDamaged, "cannot be read"),
        { Damage: not null } when Concerns(backup.DamagedKeyspaces, keyspace) => (ErrorCode.BackupDamaged, "is damaged"),
        { Summary.IsPartial: true } when Concerns(backup.Summary.PartialKeyspaces, keyspace) => (ErrorCode.BackupDamaged, "is partial"),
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
        List<(BackupId Id, DamageMarker Marker)> known = [];
        foreach (var id in (await _folder.ListIdsAsync(Area.Damaged, cancellationToken)).TakeLast(MaxSearched))
        {
            if (await DamageMarker.ReadAsync(_folder, id, cancellationToken) is { } marker && Concerns(marker.Keyspaces, keyspace))
            {
                known.Add((id, marker));
            }
        }

        var ids = new Queue<BackupId>(isAfter ? _ids.Skip(_last + 1) : _ids.Take(_last + 1).Reverse());
        for (var searched = 0; searched < MaxSearched && ids.Count > 0; searched += ConcurrentReads)
        {
            // Every backup from the run of a lost object up to the damaged one needs that object. There can be thousands, so they are not read.
            var batch = Dequeue(ids).Where(id => !known.Exists(each => each.Marker.Run?.Sequence <= id.Sequence && id.Sequence <= each.Id.Sequence));
            var backups = await Task.WhenAll(batch.Take(ConcurrentReads).Select(id => BackupCatalog.DescribeAsync(_folder, id, true, cancellationToken)));
            foreach (var backup in backups.OfType<ListedBackup>().Where(backup => FindFlaw(backup, keyspace) is null))
            {
                if (known.Exists(each => SharedDamage.Affects(each.Marker, each.Id, backup.Summary!)))
                {
                    continue;
                }

                // A restore stops at the first damage, so a marker may name only one of many lost objects.
                if (known.Count == 0 || await ProbeAsync(backup.Id, keyspace, cancellationToken) is not { } damage)
                {
                    return backup;
                }

                known.Add((backup.Id, damage));
            }
        }

        return null;

        static IEnumerable<BackupId> Dequeue(Queue<BackupId> queue)
        {
            while (queue.TryDequeue(out var id))
            {
                yield return id;
            }
        }
    }

    private static bool Concerns(IReadOnlyList<string>? flawed, string? keyspace) => keyspace is null || flawed is null || flawed.Contains(keyspace);

    // A marker of release 0.7 names the lost object, but not its keyspace.
    private async Task<ListedBackup> LocateDamageAsync(ListedBackup backup, CancellationToken cancellationToken)
    {
        try
        {
            return backup is { Summary: not null, Damage: { } message, DamagedKeyspaces: null }
                ? backup with { DamagedKeyspaces = DamageMarker.FindKeyspaces(message, await _folder.ReadManifestAsync(backup.Id, cancellationToken)) }
                : backup;
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            // The backup then counts as damaged in all keyspaces.
            return backup;
        }
    }

    private async Task<DamageMarker?> ProbeAsync(BackupId id, string? keyspace, CancellationToken cancellationToken)
    {
        try
        {
            await (await BackupReader.OpenAsync(_folder, id, cancellationToken)).ProbeAsync(keyspace, cancellationToken);
            return null;
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            // A backup that cannot be probed, for lack of its key or of a permission, may be intact.
            return failure.Code is ErrorCode.BadRequest or ErrorCode.Unavailable ? null : DamageMarker.Of(failure, keyspace);
        }
    }
}
