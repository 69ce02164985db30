namespace OrleansStore.Archive.Chunks;

/// <summary>A record in a backup.</summary>
/// <param name="Record">The record, which has no owner.</param>
/// <param name="Blob">The bytes of a file that belong to it; null for none.</param>
internal readonly record struct BackupRecord(StoreRecord Record, BlobReference? Blob);
