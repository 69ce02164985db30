using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;

namespace OrleansStore.TestKit.Backups;

/// <summary>All contents of a backup.</summary>
internal sealed class TakenBackup(BackupManifest manifest)
{
    public BackupManifest Manifest => manifest;

    public SortedDictionary<(string Keyspace, StoreKey Key), StoreRecord> Records { get; } = [];

    /// <summary>The bytes of the blocks, by the keys of their records.</summary>
    public SortedDictionary<StoreKey, byte[]> Blocks { get; } = [];

    public bool HadPrepared => manifest.Keyspaces.SelectMany(static keyspace => keyspace.Buckets).Any(static bucket => bucket.Position.HadPrepared);

    public static async Task<TakenBackup> ReadAsync(BackupReader reader)
    {
        var backup = new TakenBackup(reader.Manifest);
        foreach (var keyspace in reader.Manifest.Keyspaces)
        {
            foreach (var bucket in keyspace.Buckets)
            {
                await foreach (var chunk in reader.ReadAsync(bucket, CancellationToken.None))
                {
                    foreach (var (record, blob) in chunk)
                    {
                        backup.Records.Add((keyspace.Name, record.Key), record);
                        if (blob is { } reference)
                        {
                            backup.Blocks.Add(record.Key, (await reader.ReadBlobAsync(reference, CancellationToken.None)).ToArray());
                        }
                    }
                }
            }
        }

        return backup;
    }

    /// <summary>Returns the value of a key as text; null if the backup lacks it.</summary>
    public string? TextOf(string key, string keyspace = "default") => Records.GetValueOrDefault((keyspace, StoreKey.FromText(key)))?.GetText();

    /// <summary>Describes every record with all its fields.</summary>
    public IEnumerable<string> Describe() => Records.Select(static each =>
        $"{each.Key} {each.Value.GetText()} {each.Value.CreateRevision} {each.Value.ModifyRevision} {each.Value.Version} {each.Value.ExpiresAt}");
}
