using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Writing;

namespace OrleansStore.Archive.Pruning;

/// <summary>Finds the backups that may need an object which another backup is known to have lost.</summary>
/// <remarks>
/// A run reuses only the objects of the newest backup, so every backup from the run that wrote an object up to the damaged one needs it. They get no
/// markers of their own, because a frequent schedule has thousands, and because most of their data can still be restored.
/// </remarks>
internal static class SharedDamage
{
    /// <summary>Returns the affected backups for each marker of damage.</summary>
    public static async Task<Dictionary<BackupId, List<BackupId>>> ReadAsync(
        StoreFolder folder, IReadOnlyCollection<BackupSummary> backups, CancellationToken cancellationToken)
    {
        Dictionary<BackupId, List<BackupId>> affected = [];
        foreach (var damaged in await folder.ListIdsAsync(Area.Damaged, cancellationToken))
        {
            var marker = await folder.ReadTextAsync($"{Area.Damaged}/{damaged}", cancellationToken) ?? string.Empty;

            // Unless the next backup wrote the object again, later ones may need it until the next full backup.
            var last = marker.EndsWith(ParentBackup.KnownDamage, StringComparison.Ordinal) ? damaged.Sequence : ulong.MaxValue;
            affected[damaged] = FindRun(marker) is { IsRescue: false, Sequence: var first }
                ? [.. backups.Where(each => each.Base.Sequence <= first && first <= each.Id.Sequence && each.Id.Sequence <= last).Select(each => each.Id)]
                : [];
        }

        return affected;
    }

    // A marker holds an error message. If a chunk or a blob is damaged, one word of it ends with the name of that object.
    private static BackupId? FindRun(string marker) => marker.Split(' ')
        .Select(static word => ObjectFiles.ParseName(string.Join('/', word.Split('/').TakeLast(3)))?.Run)
        .FirstOrDefault(static run => run is not null);
}
