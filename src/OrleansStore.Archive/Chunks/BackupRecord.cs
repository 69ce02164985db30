namespace OrleansStore.Archive.Chunks;

/// <summary>A record in a backup.</summary>
/// <param name="Record">The record, which has no owner.</param>
/// <param name="Blob">The bytes of a file that belong to it; null for none.</param>
internal readonly record struct BackupRecord(StoreRecord Record, BlobReference? Blob)
{
    /// <summary>Whether it only hides the records of its key in older layers.</summary>
    public bool IsTombstone { get; init; }

    public static BackupRecord TombstoneOf(StoreKey key) =>
        new(new StoreRecord { Key = key, Value = default, ValueBytes = 0, CreateRevision = default, ModifyRevision = default, Version = 0 }, null)
        {
            IsTombstone = true,
        };
}
