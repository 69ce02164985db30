using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Reading;

namespace OrleansStore.Archive.Writing;

/// <summary>Decides whether a run may reuse the objects of the newest backup. It never reuses those of an older one, which pruning may delete.</summary>
/// <param name="Manifest">The newest backup.</param>
/// <param name="Check">Its objects that cannot be reused; null if it was not checked.</param>
internal sealed record ParentBackup(BackupManifest Manifest, ParentCheck? Check)
{
    /// <summary>Ends the marker of a backup whose lost objects are all known. Such damage needs no full backup.</summary>
    public const string KnownDamage = "The next backup writes them again.";

    /// <summary>Returns the backup to reuse, or else the reason for a full backup.</summary>
    public static async Task<(ParentBackup? Parent, string? Obstacle)> ChooseAsync(
        StoreFolder folder, BackupId newest, ObjectCodec codec, long? checkedBytes, CancellationToken cancellationToken)
    {
        BackupManifest parent;
        try
        {
            parent = await folder.ReadManifestAsync(newest, cancellationToken);
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            return (null, $"the previous one cannot be read. {failure.Message}");
        }

        if (parent.Summary.KeyId != codec.KeyId)
        {
            return (null, "the key has changed.");
        }

        // Verification stops at the first damage, so any object since the last full backup may be affected.
        var marked = (await folder.ListIdsAsync(Area.Damaged, cancellationToken)).FindAll(id => id.Sequence >= parent.Summary.Base.Sequence);
        foreach (var damaged in marked)
        {
            if ((await folder.ReadTextAsync($"{Area.Damaged}/{damaged}", cancellationToken))?.EndsWith(KnownDamage, StringComparison.Ordinal) == false)
            {
                return (null, "an earlier one failed verification.");
            }
        }

        if (checkedBytes is null && !marked.Contains(newest))
        {
            return (new ParentBackup(parent, Check: null), null);
        }

        var check = await ParentCheck.RunAsync(folder, parent, codec, checkedBytes ?? RunOptions.MaxCheckedBytes, cancellationToken);
        var finding = $"{check.Lost.Count} objects of backup {newest} are missing or altered. All backups since the run of {check.OldestLost} are affected.";

        // A runner that has lost its lock may find that the backup was pruned meanwhile.
        if (check.Lost.Count > 0 && await folder.ExistsAsync($"{Area.Manifests}/{newest}", cancellationToken))
        {
            var damage = new StoreException(ErrorCode.BackupDamaged, check.MayHaveMissedDamage ? finding : $"{finding} {KnownDamage}");
            await BackupCatalog.RecordDamageAsync(folder, newest, damage, cancellationToken);
        }

        return check.MayHaveMissedDamage ? (null, finding) : (new ParentBackup(parent, check), null);
    }
}
