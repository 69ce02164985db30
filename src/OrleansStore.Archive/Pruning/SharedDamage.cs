using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;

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
            var marker = await DamageMarker.ReadAsync(folder, damaged, cancellationToken);
            affected[damaged] = [.. backups.Where(each => marker is not null && Affects(marker, damaged, each)).Select(static each => each.Id)];
        }

        return affected;
    }

    /// <summary>Returns whether a backup may need the object that the marker of another one names.</summary>
    /// <remarks>Unless the next backup wrote the object again, later ones may need it until the next full backup.</remarks>
    public static bool Affects(DamageMarker marker, BackupId damaged, BackupSummary backup) =>
        marker.Run is { IsRescue: false, Sequence: var first } && backup.Base.Sequence <= first && first <= backup.Id.Sequence
        && (!marker.IsRewritten || backup.Id.Sequence <= damaged.Sequence);
}
