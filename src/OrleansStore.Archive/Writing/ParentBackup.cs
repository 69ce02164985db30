using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Decides whether a run may reuse the objects of the newest backup. It never reuses those of an older one, which pruning may delete.</summary>
internal static class ParentBackup
{
    /// <summary>Returns the manifest to reuse, or else the reason for a full backup.</summary>
    public static async Task<(BackupManifest? Parent, string? Obstacle)> ChooseAsync(
        StoreFolder folder, BackupId newest, ObjectCodec codec, CancellationToken cancellationToken)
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
        if ((await folder.ListIdsAsync(Area.Damaged, cancellationToken)).Exists(damaged => damaged.Sequence >= parent.Summary.Base.Sequence))
        {
            return (null, "an earlier one failed verification.");
        }

        var missing = parent.Keyspaces.SelectMany(keyspace => keyspace.Buckets).SelectMany(bucket => bucket.Chunks)
            .Select(chunk => ObjectFiles.NameOf(Area.Chunks, chunk.Object)).ToHashSet(StringComparer.Ordinal);
        await foreach (var name in folder.ListAsync(Area.Chunks, cancellationToken))
        {
            missing.Remove(name);
        }

        return missing.Count == 0 ? (parent, null) : (null, $"{missing.Count} chunks of backup {newest} are missing.");
    }
}
