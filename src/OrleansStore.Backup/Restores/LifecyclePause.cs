using OrleansStore.Archive.Chunks;
using OrleansStore.Files.Names;

namespace OrleansStore.Backup.Restores;

/// <summary>Pauses restored lifecycle rules. They may be the reason for the restore, and would delete the files again.</summary>
internal static class LifecyclePause
{
    public static bool HasRules(StoreRecord record) =>
        BucketMarker.IsKey(record.Key) && FileRecordLayout.Decode(record).Attributes.Headers.ContainsKey(BucketMarker.Lifecycle);

    public static BackupRecord Apply(BackupRecord stored)
    {
        if (!HasRules(stored.Record))
        {
            return stored;
        }

        var marker = FileRecordLayout.Decode(stored.Record);
        var paused = marker with { Attributes = FileDescription.Of(marker).WithHeader(BucketMarker.LifecyclePaused, "").Attributes };
        var value = FileRecordLayout.Encode(paused, FileRecordLayout.TailOf(stored.Record.Value).Span);
        return stored with { Record = stored.Record with { Value = value, ValueBytes = value.Length } };
    }
}
