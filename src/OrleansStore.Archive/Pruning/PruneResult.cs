using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Pruning;

/// <summary>The result of pruning.</summary>
/// <param name="Backups">The backups that were deleted, or that a dry run would delete.</param>
/// <param name="Objects">The number of chunks and blobs that were deleted.</param>
/// <param name="Notes">Remarks for the operator.</param>
internal sealed record PruneResult(IReadOnlyList<BackupId> Backups, long Objects, IReadOnlyList<string> Notes)
{
    /// <summary>Explains why expired backups were kept, and how to delete them; null if none were.</summary>
    public string? Doubt { get; init; }
}
