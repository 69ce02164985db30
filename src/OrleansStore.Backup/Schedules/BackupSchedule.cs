using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;

namespace OrleansStore.Backup.Schedules;

/// <summary>How often a target gets a backup, and which backups it keeps.</summary>
/// <remarks>
/// It is stored in the target, so all datacenters that have the target share it. The object is one line: the seconds and the retention, or <c>off</c>.
/// </remarks>
internal sealed record BackupSchedule(TimeSpan Every, Retention Keep)
{
    public static readonly TimeSpan MinEvery = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan MaxEvery = TimeSpan.FromDays(30);

    private const string Off = "off";

    // An object of its own, because release 0.3 accepts no further word in the schedule.
    private const string ExcludedName = "excluded";

    // The default history of ten minutes reaches back to the previous backup, even if one run fails.
    private static readonly TimeSpan MaxFrequentEvery = TimeSpan.FromMinutes(5);

    /// <summary>The schedule of a target for which none was ever set. It is not stored, and prunes only the backups that it has taken.</summary>
    public static BackupSchedule Default { get; } = new(TimeSpan.FromDays(1), new Retention(Hours: 24, Days: 7, Weeks: 4)) { IsDefault = true };

    public bool IsDefault { get; private init; }

    /// <summary>Whether one datacenter runs it, and checks and prunes the target only hourly.</summary>
    public bool IsFrequent => Every <= MaxFrequentEvery;

    /// <summary>The keyspaces that all backups in the target leave out, also after the schedule is turned off.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <returns>The schedule, if there is one, and whether the target has the object at all.</returns>
    public static Task<(BackupSchedule? Schedule, bool IsStored)> ReadAsync(StoreFolder folder, CancellationToken cancellationToken) =>
        ReadAsync(folder, excluded: null, cancellationToken);

    /// <summary>Reads the schedule, but not its exclusions if they are given.</summary>
    public static async Task<(BackupSchedule? Schedule, bool IsStored)> ReadAsync(
        StoreFolder folder, IReadOnlyList<string>? excluded, CancellationToken cancellationToken) =>
        await folder.ReadTextAsync(Area.Schedule, cancellationToken) switch
        {
            null => (null, false),
            Off => (null, true),
            var text when Parse(text) is { } schedule =>
                (schedule with { Excluded = excluded ?? await ReadExcludedAsync(folder, cancellationToken) }, true),
            _ => throw folder.Damage(Area.Schedule, "it is not a schedule. Set it again with 'ostore backup schedule'"),
        };

    /// <summary>Returns the exclusions of a target, whether or not its schedule is on.</summary>
    public static async Task<IReadOnlyList<string>> ReadExcludedAsync(StoreFolder folder, CancellationToken cancellationToken) =>
        (await folder.ReadTextAsync(ExcludedName, cancellationToken))?.Split(',') ?? [];

    /// <summary>Returns the schedule, or null. A damaged one must not prevent an operation on request, and counts as none.</summary>
    public static async Task<BackupSchedule?> TryReadAsync(StoreFolder folder, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadAsync(folder, cancellationToken)).Schedule;
        }
        catch (StoreException damage) when (StoreFolder.IsUnusable(damage))
        {
            return null;
        }
    }

    /// <summary>Stores a schedule, or turns it off with null.</summary>
    public static async Task WriteAsync(StoreFolder folder, BackupSchedule? schedule, CancellationToken cancellationToken)
    {
        if (schedule?.Excluded is [_, ..] excluded)
        {
            await folder.WriteTextAsync(ExcludedName, string.Join(',', excluded), cancellationToken);
        }
        else if (schedule is not null && await folder.ExistsAsync(ExcludedName, cancellationToken))
        {
            await folder.DeleteAsync(ExcludedName, cancellationToken);
        }

        await folder.WriteTextAsync(Area.Schedule, schedule is null ? Off : $"{(long)schedule.Every.TotalSeconds} {schedule.Keep}", cancellationToken);
    }

    /// <summary>Returns the time of the next backup, which may have passed.</summary>
    public DateTimeOffset NextDue(BackupId? newest, DateTimeOffset now) =>
        // A backup from the future was made with a wrong clock. Waiting for it would stop the schedule.
        newest is { } last && last.Time <= now + Every ? last.Time + Every : now;

    private static BackupSchedule? Parse(string text) =>
        text.Split(' ') is [var every, var keep] && int.TryParse(every, provider: null, out var seconds) && Retention.TryParse(keep, out var retention)
            && TimeSpan.FromSeconds(seconds) is var interval && interval >= MinEvery && interval <= MaxEvery
            ? new BackupSchedule(interval, retention)
            : null;
}
