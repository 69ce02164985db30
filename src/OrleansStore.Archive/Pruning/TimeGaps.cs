using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Pruning;

/// <summary>Finds the times without backups that only a clock vouches for. They do not count towards the age of the earlier backups. Pure.</summary>
/// <remarks>
/// A clock that has jumped looks like a store that was switched off. Either way the earlier backups expire only as new ones accumulate. The gaps that
/// pruning itself has left, of a day or a week, count in full.
/// </remarks>
internal static class TimeGaps
{
    private static readonly TimeSpan MinTolerance = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Returns the gaps that still protect earlier backups, newest first.</summary>
    /// <param name="backups">All backups.</param>
    /// <param name="retention">The retention that is to be applied.</param>
    /// <param name="every">The interval of the schedule. Without one, the latest backups show the usual interval.</param>
    /// <param name="now">The current time.</param>
    public static List<TimeGap> Find(IReadOnlyList<BackupId> backups, Retention retention, TimeSpan? every, DateTimeOffset now)
    {
        List<DateTimeOffset> times = [.. backups.Select(static id => id.Time).Where(time => time <= now).OrderDescending()];
        if (times.Count == 0)
        {
            return [];
        }

        // If the newest backup is from the future, the retention counts from the present, which needs evidence too.
        times.InsertRange(0, backups[^1].Time > now ? [now] : []);
        var steps = times.Zip(times.Skip(1), static (later, earlier) => (Later: later, Length: later - earlier)).ToList();
        var usual = every ?? steps.Take(3).Select(static step => step.Length).OrderDescending().ElementAtOrDefault(1);
        var tolerance = 2 * usual > MinTolerance ? 2 * usual : MinTolerance;
        var (end, gaps) = (times[0], new List<TimeGap>());
        foreach (var (later, length) in steps)
        {
            // The backups after a gap may fill the whole retention by themselves.
            if (!retention.Reaches(later, end))
            {
                break;
            }

            if (length > tolerance + ThinningAt(end - later + tolerance, retention))
            {
                gaps.Add(new TimeGap(later - length, later, end -= length));
            }
        }

        return gaps;
    }

    /// <summary>Removes the backups that a gap protects from a list of expired ones.</summary>
    /// <param name="expired">The backups that would be deleted.</param>
    /// <param name="backups">All backups.</param>
    /// <param name="lacking">The retention is applied once for each of these lists, whose backups never stand for a day or a week.</param>
    /// <param name="retention">The retention that is to be applied.</param>
    /// <param name="every">The interval of the schedule, if there is one.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The explanation for the operator; null if none was removed.</returns>
    public static string? Spare(
        List<BackupId> expired, List<BackupId> backups, List<BackupId>[] lacking, Retention retention, TimeSpan? every, DateTimeOffset now)
    {
        var (count, doubted) = (expired.Count, default(TimeGap));
        foreach (var gap in Find(backups, retention, every, now))
        {
            var earlier = backups.FindAll(id => id.Time <= gap.From);
            if (expired.RemoveAll(lacking.SelectMany(each => retention.SelectAt(earlier, each, gap.Present)).ToHashSet().Contains) > 0)
            {
                doubted ??= gap;
            }
        }

        return doubted is null ? null
            : $"The pruning of {count - expired.Count} expired backups waits, because no backup was taken between {Show(doubted.From)} and "
                + $"{Show(doubted.To)}, so a clock may have jumped. They expire as if that time had not passed. If the clock is right, "
                + "'ostore backup prune --trust-clock' deletes them now.";

        static WallTime Show(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());
    }

    /// <summary>Returns the distance that pruning leaves between the backups of an age.</summary>
    private static TimeSpan ThinningAt(TimeSpan age, Retention retention) =>
        age < TimeSpan.FromHours(retention.Hours) ? TimeSpan.Zero
        : retention.Weeks > 0 && age >= (retention.Days - 2) * Day ? 7 * Day
        : retention.Days > 0 ? Day
        : TimeSpan.Zero;
}

/// <summary>A time without backups.</summary>
/// <param name="From">The time of the last backup before it.</param>
/// <param name="To">The time of the first backup after it.</param>
/// <param name="Present">The current time without this gap and the later ones.</param>
internal sealed record TimeGap(DateTimeOffset From, DateTimeOffset To, DateTimeOffset Present);
