using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Backup.Schedules;

/// <summary>Follows a target with a frequent schedule with a few requests, however many backups it has. Safe for concurrent use.</summary>
/// <remarks>It reads everything again once an hour, and whenever the target does not look as expected.</remarks>
internal sealed class TargetView(TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxExclusionsAge = TimeSpan.FromMinutes(2);

    // The names of backups begin with their time, and the clock of another runner may be behind.
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(10);

    private volatile Snapshot? _last;

    /// <summary>The contents, or null if they must be read again as a whole.</summary>
    public TargetContents? Current => Usable?.Contents;

    /// <summary>The time since the newest backup was looked for.</summary>
    public TimeSpan Age => _last is { } last ? time.GetElapsedTime(last.ListedAt) : TimeSpan.MaxValue;

    private Snapshot? Usable => _last is { IsOutdated: false, Contents: { Schedule.IsFrequent: true, Newest: not null } } last
        && time.GetElapsedTime(last.ReadAt) < MaxAge ? last : null;

    public void Invalidate() => _last = _last is { } last ? last with { IsOutdated = true } : null;

    /// <summary>Reads all contents.</summary>
    public async Task<TargetContents> ReadAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        var schedule = await ReadScheduleAsync(folder, excluded: null, cancellationToken);
        var (contents, now) = (await TargetContents.ReadAsync(folder, schedule, cancellationToken), time.GetTimestamp());
        _last = new Snapshot(contents, now, now, now);
        return contents;
    }

    /// <summary>Reads only the schedule. If it has changed, the view is no longer current.</summary>
    public async Task CheckScheduleAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        if (Usable is not { Contents.Schedule: { } known } last)
        {
            return;
        }

        // Most schedules exclude nothing, and a new exclusion that comes late loses nothing.
        var skipsExclusions = known.Excluded is [] && time.GetElapsedTime(last.ExclusionsAt) < MaxExclusionsAge;
        var (schedule, _) = await ReadScheduleAsync(folder, skipsExclusions ? [] : null, cancellationToken);
        if (schedule is null || (schedule.Every, schedule.Keep) != (known.Every, known.Keep) || !schedule.Excluded.SequenceEqual(known.Excluded))
        {
            Invalidate();
        }
        else if (!skipsExclusions)
        {
            _last = _last! with { ExclusionsAt = time.GetTimestamp() };
        }
    }

    /// <summary>Looks only for newer backups. Returns null if all contents must be read.</summary>
    public async Task<TargetContents?> TryRefreshAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        if (Current is not { Newest: { } known })
        {
            return null;
        }

        var now = time.GetUtcNow();
        var latest = await folder.ListIdsAsync(Area.Manifests, since: (known.Time < now ? known.Time : now) - ClockMargin, cancellationToken);
        var newer = latest is [.., var newest] && newest != known ? await folder.TryReadSummaryAsync(newest, cancellationToken) : null;
        if (!latest.Contains(known) || (latest[^1] != known && newer is not { IsPartial: false }))
        {
            Invalidate();
        }

        Add(newer);
        return Current;
    }

    /// <summary>Notes the newest backup, or with null that there is no newer one.</summary>
    public void Add(BackupSummary? newest)
    {
        if (_last is { Contents: var contents } last)
        {
            contents = newest is null ? contents
                : contents with { Newest = newest.Id, Summary = newest, Restorable = newest.IsPartial ? contents.Restorable : newest };
            _last = last with { Contents = contents, ListedAt = time.GetTimestamp() };
        }
    }

    // The schedule is the oldest object in a target, so an archive class takes it first.
    private async Task<(BackupSchedule? Schedule, bool IsStored)> ReadScheduleAsync(
        StoreFolder folder, IReadOnlyList<string>? excluded, CancellationToken cancellationToken)
    {
        try
        {
            return await BackupSchedule.ReadAsync(folder, excluded, cancellationToken);
        }
        catch (StoreException failure) when (failure.InnerException is UnreadableObjectException { IsRefused: true } && _last?.Contents.Schedule is { } known
            && !known.IsDefault)
        {
            await BackupSchedule.WriteAsync(folder, known, cancellationToken);
            return (known, true);
        }
    }

    private sealed record Snapshot(TargetContents Contents, long ReadAt, long ListedAt, long ExclusionsAt, bool IsOutdated = false);
}
