using OrleansStore.Archive.Manifests;
using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Backup.Restores;

/// <summary>The plan for one keyspace of a backup.</summary>
/// <param name="Source">The keyspace in the backup.</param>
/// <param name="Spec">The keyspace to create.</param>
/// <param name="IsResumed">Whether an earlier attempt has created and marked the keyspace.</param>
/// <param name="Replaces">Whether an existing keyspace, or another restore into the default one, must be removed first.</param>
internal sealed record KeyspaceRestore(BackupKeyspace Source, KeyspaceWish Spec, bool IsResumed, bool Replaces)
{
    /// <summary>Whether the keyspace exists, and is loaded in place because it is empty.</summary>
    public bool FillsExisting => Spec.MustExist;

    /// <summary>Whether the buckets delete their records first. This replaces the default keyspace, which cannot be deleted.</summary>
    public bool Clears { get; init; }

    public bool IsDefault => Spec.Name == Keyspace.DefaultName;

    /// <summary>The keyspace while it is loaded. It has no quotas, because the original may have exceeded them.</summary>
    public KeyspaceWish LoadingSpec => Spec with { Policy = Spec.Policy with { QuotaBytes = null, QuotaFileBytes = null, QuotaRequests = null } };
}
