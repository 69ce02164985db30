using OrleansStore.Archive.Chunks;
using OrleansStore.Files.Records;

namespace OrleansStore.Backup.Restores;

/// <summary>A file of a backup whose bytes are in blocks.</summary>
/// <param name="Name">The record of its name.</param>
/// <param name="Layout">Its parts; null if it was not uploaded in parts.</param>
/// <param name="Blobs">Its bytes, in order.</param>
internal sealed record BackupFile(StoreRecord Name, PartLayout? Layout, IReadOnlyList<BlobReference> Blobs);
