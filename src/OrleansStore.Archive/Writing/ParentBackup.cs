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
    /// <summary>Returns the backup to reuse, or else the reason for a full backup.</summary>
    public static async Task<(ParentBackup? Parent, string? Obstacle)> ChooseAsync(
        StoreFolder folder, BackupId newest, ObjectCodec codec, RunOptions options, CancellationToken cancellationToken)
    {
        BackupManifest parent;
        try
        {
            parent = options.Newest ?? await folder.ReadManifestAsync(newest, cancellationToken);
        }
        catch (StoreException failure) when (ManifestFiles.IsUnreadable(failure))
        {
            return (null, $"the previous one cannot be read. {failure.Message}");
        }

        if (parent.Summary.KeyId != codec.KeyId)
        {
            return (null, "the key has changed.");
        }

        if (options.Unreadable?.Sequence >= parent.Summary.Base.Sequence)
        {
            return (null, "an object of an earlier one could not be read.");
        }

        // Verification stops at the first damage, so any object since the last full backup may be affected.
        var marked = (await folder.ListIdsAsync(Area.Damaged, cancellationToken)).FindAll(id => id.Sequence >= parent.Summary.Base.Sequence);
        foreach (var damaged in marked)
        {
            if (await DamageMarker.ReadAsync(folder, damaged, cancellationToken) is { IsRewritten: false })
            {
                return (null, "an earlier one failed verification.");
            }
        }

        var earlier = options.Finding?.Backup.Sequence >= parent.Summary.Base.Sequence ? options.Finding : null;
        if (options.CheckedBytes is null && earlier is null && !marked.Contains(newest))
        {
            return (new ParentBackup(parent, Check: null), null);
        }

        var check = await (earlier is not null && options.CheckedBytes is null
            ? earlier.FollowAsync(parent, cancellationToken)
            : ParentCheck.RunAsync(folder, parent, codec, options.CheckedBytes ?? RunOptions.MaxCheckedBytes, cancellationToken));

        // A runner that has lost its lock may find that the backup was pruned meanwhile.
        if (check.Damage is { } damage && await folder.ExistsAsync($"{Area.Manifests}/{newest}", cancellationToken))
        {
            await BackupCatalog.RecordDamageAsync(folder, newest, damage, cancellationToken);
        }

        return check.MayHaveMissedDamage ? (null, (check.Lost.Count > 0 ? check : earlier!).Describe()) : (new ParentBackup(parent, check), null);
    }
}
