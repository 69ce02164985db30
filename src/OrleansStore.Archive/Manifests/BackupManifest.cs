namespace OrleansStore.Archive.Manifests;

/// <summary>Lists everything that one backup contains. It is written last, so a backup exists only if it is complete.</summary>
/// <param name="Summary">The figures of the backup.</param>
/// <param name="Epoch">The epoch of the topology at the cut.</param>
/// <param name="Keyspaces">The keyspaces, with all their buckets.</param>
/// <param name="Notes">Remarks for the operator, such as what a rescue may have lost.</param>
internal sealed record BackupManifest(BackupSummary Summary, ulong Epoch, IReadOnlyList<BackupKeyspace> Keyspaces, IReadOnlyList<string> Notes);
