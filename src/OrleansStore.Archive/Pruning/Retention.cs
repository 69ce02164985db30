using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Pruning;

/// <summary>Decides which backups are kept, as in <c>24h,14d,8w</c>.</summary>
/// <param name="Hours">All backups of this many hours are kept.</param>
/// <param name="Days">The last backup of each day is kept for this many days. Days are those of UTC.</param>
/// <param name="Weeks">The last backup of each week is kept for this many weeks. A week begins on Monday.</param>
internal sealed record Retention(int Hours, int Days, int Weeks)
{
    public const string Syntax = "up to three periods such as 24h,14d,8w: hours for all backups, days for daily ones, and weeks for weekly ones, each to 9999";

    private const int MaxCount = 9999;
    private const int DefaultHours = 24;
    private const int DefaultDays = 7;
    private const long DaySeconds = 86_400;

    // 1 January 1970 was a Thursday.
    private const long DaysSinceMonday = 3;

    public static bool TryParse(string text, [NotNullWhen(true)] out Retention? retention)
    {
        retention = null;
        Dictionary<char, int> counts = [];
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (part is not [.. var digits, 'h' or 'd' or 'w'] || !digits.All(char.IsAsciiDigit)
                || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count > MaxCount
                || !counts.TryAdd(part[^1], count))
            {
                return false;
            }
        }

        // The user of "7d" expects to keep this morning's backup, and the user of "8w" that of yesterday.
        var weeks = counts.GetValueOrDefault('w');
        retention = new Retention(counts.GetValueOrDefault('h', DefaultHours), counts.GetValueOrDefault('d', weeks > 0 ? DefaultDays : 0), weeks);
        return true;
    }

    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: the text is not valid.</exception>
    public static Retention Parse(string text) =>
        TryParse(text, out var retention) ? retention : throw new StoreException(ErrorCode.BadRequest, $"The retention must be {Syntax}.");

    /// <summary>Returns the backups to keep.</summary>
    /// <param name="backups">The backups, oldest first.</param>
    /// <param name="damaged">Those that failed verification. They never stand for a day or a week.</param>
    /// <param name="now">The current time.</param>
    public HashSet<BackupId> Select(IReadOnlyList<BackupId> backups, IReadOnlyCollection<BackupId> damaged, DateTimeOffset now) =>
        // Ages count from the newest backup, so that nothing expires while backups fail.
        backups.Count == 0 ? [] : SelectAt(backups, damaged, now < backups[^1].Time ? now : backups[^1].Time);

    /// <summary>Returns the backups to keep if all periods end at a given time.</summary>
    public HashSet<BackupId> SelectAt(IReadOnlyList<BackupId> backups, IReadOnlyCollection<BackupId> damaged, DateTimeOffset end)
    {
        var intact = backups.Except(damaged).ToList();
        return [.. backups.Where(backup => IsInHours(backup.Time, end)), .. LastOfEach(Days, DayOf), .. LastOfEach(Weeks, WeekOf)];

        IEnumerable<BackupId> LastOfEach(int periods, Func<DateTimeOffset, long> periodOf) => intact.GroupBy(backup => periodOf(backup.Time))
            .Select(period => period.Last()).Where(last => IsIn(periods, periodOf, last.Time, end));
    }

    /// <summary>Returns whether a time lies in one of the periods, if they end at <paramref name="end"/>.</summary>
    public bool Reaches(DateTimeOffset time, DateTimeOffset end) => IsInHours(time, end) || IsIn(Days, DayOf, time, end) || IsIn(Weeks, WeekOf, time, end);

    public override string ToString() => $"{Hours}h{(Days > 0 || Weeks > 0 ? $",{Days}d" : null)}{(Weeks > 0 ? $",{Weeks}w" : null)}";

    private static long DayOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / DaySeconds;

    private static long WeekOf(DateTimeOffset time) => (DayOf(time) + DaysSinceMonday) / 7;

    private static bool IsIn(int periods, Func<DateTimeOffset, long> periodOf, DateTimeOffset time, DateTimeOffset end) =>
        periods > 0 && periodOf(end) - periodOf(time) < periods;

    private bool IsInHours(DateTimeOffset time, DateTimeOffset end) => Hours > 0 && end - time < TimeSpan.FromHours(Hours);
}
