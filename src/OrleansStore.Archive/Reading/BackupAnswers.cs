using OrleansStore.Archive.Manifests;
using OrleansStore.Contract;

namespace OrleansStore.Archive.Reading;

/// <summary>Describes backups in the JSON of the HTTP API. The server does so, and so does <c>ostore</c> when it reads a folder itself.</summary>
internal static class BackupAnswers
{
    public static BackupEntry EntryOf(ListedBackup backup, string target, bool isOwn)
    {
        var summary = backup.Summary;
        return new BackupEntry(
            backup.Id.ToString(), target, backup.Store.ToString(), isOwn, TimeOf(backup.Time),
            !backup.Id.IsRescue, summary?.KeyId is not null, summary?.Keyspaces ?? [], summary?.Records ?? 0, summary?.Bytes ?? 0, summary?.StoredBytes ?? 0,
            summary?.WrittenBytes ?? 0, summary?.KeyId, backup.Verified, backup.Damage, summary?.Omissions, summary?.Excluded,
            backup.Period is { } period ? new(period.First.ToString(), TimeOf(period.From), period.Count, period.Every, period.WrittenBytes) : null,
            summary?.PartialKeyspaces);
    }

    public static RestorableEntry? EntryOf(BackupSummary? restorable, DateTimeOffset now) => restorable is null ? null : new(
        restorable.Id.ToString(), TimeOf(restorable.Time), Math.Max(0, (long)(now - restorable.Time).TotalSeconds), restorable.ShortHistory);

    public static BackupAnswer AnswerOf(BackupEntry entry, BackupManifest manifest)
    {
        var keyspaces = manifest.Keyspaces.Select(keyspace => new BackupKeyspaceEntry(
            keyspace.Name, keyspace.BucketCount, keyspace.Buckets.Sum(bucket => bucket.Records), keyspace.Buckets.Sum(bucket => bucket.Bytes)));
        return new BackupAnswer(entry, [.. keyspaces], manifest.Notes);
    }

    public static BackupRecordsAnswer AnswerOf(RecordPage page) => new([.. page.Records.Select(EntryOf)], page.Next, page.HasFiles ? true : null);

    public static BackupRecordEntry EntryOf(StoreRecord record) => new(
        record.Key, record.ModifyRevision, record.ContentType, record.Value.ToArray(), record.Flags,
        record.ExpiresAt == WallTime.Max ? null : record.ExpiresAt, record.UpperFlags == 0 ? null : record.UpperFlags);

    private static WallTime TimeOf(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());
}
