using System.Collections.Concurrent;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Writing;

namespace OrleansStore.Backup.Hosting;

/// <summary>Paces the work whose cost grows with a whole target, so that frequent backups cost only their changes. Safe for concurrent use.</summary>
internal sealed class TargetUpkeep(TimeProvider time)
{
    private const long MinCheckedBytes = 4 * 1024 * 1024;
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    // The timestamps by the location of the target.
    private readonly ConcurrentDictionary<string, long> _checkedAt = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _prunedAt = new(StringComparer.Ordinal);

    /// <summary>Returns <see cref="RunOptions.CheckedBytes"/>. Either way, the runs of an hour together read about one full sample.</summary>
    public long? ChooseCheckedBytes(StoreFolder folder, bool isFrequent)
    {
        var share = Math.Min(1, IntervalsSince(_checkedAt, folder));
        return isFrequent && share < 1 ? null : Math.Max(MinCheckedBytes, (long)(share * RunOptions.MaxCheckedBytes));
    }

    /// <summary>Notes that a backup was committed after a check of its parent.</summary>
    public void NoteChecked(StoreFolder folder) => _checkedAt[folder.Location] = time.GetTimestamp();

    /// <summary>Returns whether a frequent schedule should prune now. If so, the next hour begins.</summary>
    public bool TryBeginPruning(StoreFolder folder)
    {
        if (IntervalsSince(_prunedAt, folder) < 1)
        {
            return false;
        }

        _prunedAt[folder.Location] = time.GetTimestamp();
        return true;
    }

    private double IntervalsSince(ConcurrentDictionary<string, long> times, StoreFolder folder) =>
        times.TryGetValue(folder.Location, out var last) ? time.GetElapsedTime(last) / Interval : 1;
}
