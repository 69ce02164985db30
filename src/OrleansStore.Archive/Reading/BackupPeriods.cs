using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Reading;

/// <summary>Folds frequent backups into periods, so that a list shows the irregularities and not thousands of similar rows. Pure.</summary>
internal static class BackupPeriods
{
    public const int MinCount = 5;

    /// <summary>Backups that are further apart are never folded.</summary>
    public static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(15);

    /// <summary>The longest delay of a scheduled backup that is not yet a gap.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(2);

    // The number of distances from which the interval is estimated.
    private const int Window = 9;

    /// <summary>Replaces each unbroken series of intact backups of one store with its newest one, which then has a <see cref="ListedBackup.Period"/>.</summary>
    /// <param name="backups">The backups of a target, newest first. The result has the same order.</param>
    public static List<ListedBackup> Fold(IEnumerable<ListedBackup> backups) =>
    [
        .. backups.GroupBy(static backup => backup.Store).SelectMany(static store => FoldStore([.. store]))
            .OrderByDescending(static backup => (backup.Id.UnixSeconds, backup.Id.Sequence)),
    ];

    private static IEnumerable<ListedBackup> FoldStore(List<ListedBackup> backups)
    {
        for (var start = 0; start < backups.Count;)
        {
            var end = start + 1;
            var interval = IntervalOf(backups, start, Window);
            while (end < backups.Count && AreAlike(backups[start], backups[end]) && Continues(backups, end, interval))
            {
                end++;
            }

            if (end - start < MinCount)
            {
                yield return backups[start++];
                continue;
            }

            var (oldest, written) = (backups[end - 1], backups[start..end].Sum(static backup => backup.Summary!.WrittenBytes));
            var every = TimeSpan.FromSeconds(Math.Max(1, Math.Round(IntervalOf(backups, start, end - start - 1).TotalSeconds)));
            yield return backups[start] with { Period = new BackupPeriod(oldest.Id, oldest.Time, end - start, every, written) };
            start = end;
        }
    }

    private static bool AreAlike(ListedBackup one, ListedBackup other) => one.IsIntact && other.IsIntact
        && one.Summary!.KeyId == other.Summary!.KeyId && (one.Summary.Excluded ?? []).SequenceEqual(other.Summary.Excluded ?? []);

    // One late or additional backup continues a period. Two missed ones end it, and so does a faster schedule.
    private static bool Continues(List<ListedBackup> backups, int index, TimeSpan interval)
    {
        var distance = backups[index - 1].Time - backups[index].Time;
        var isGap = distance > MaxInterval || distance > interval * 2.5 || distance > interval + MaxDelay;
        return !isGap && (distance >= interval / 2 || IntervalOf(backups, index - 1, Window) >= interval / 2);
    }

    /// <summary>Returns the median of up to <paramref name="count"/> distances, from a backup to the older ones.</summary>
    private static TimeSpan IntervalOf(List<ListedBackup> backups, int start, int count)
    {
        var distances = Enumerable.Range(start, Math.Min(count, backups.Count - 1 - start)).Select(i => backups[i].Time - backups[i + 1].Time)
            .TakeWhile(static distance => distance <= MaxInterval).Order().ToList();
        return distances.Count == 0 ? TimeSpan.Zero : distances[(distances.Count - 1) / 2];
    }
}

/// <summary>An unbroken series of intact backups, which ends with the backup that has it.</summary>
/// <param name="First">The oldest backup.</param>
/// <param name="From">The time of its cut.</param>
/// <param name="Count">The number of backups.</param>
/// <param name="Every">The usual time between two of them.</param>
/// <param name="WrittenBytes">The bytes that all of them added to the target.</param>
internal sealed record BackupPeriod(BackupId First, DateTimeOffset From, int Count, TimeSpan Every, long WrittenBytes);
