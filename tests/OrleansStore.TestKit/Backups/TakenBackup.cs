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

    public IEnumerable<BackupBucket> Buckets => manifest.Keyspaces.SelectMany(static keyspace => keyspace.Buckets);

    public bool HadPrepared => Buckets.Any(static bucket => bucket.Position.HadPrepared);

    /// <summary>The most layers that one of its buckets has.</summary>
    public int Layers => Buckets.Max(static bucket => bucket.Layers?.Count) ?? 0;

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

        return backup.Records.Count == reader.Manifest.Summary.Records
            ? backup
            : throw new InvalidDataException($"The backup has {backup.Records.Count} records, but its summary counts {reader.Manifest.Summary.Records}.");
    }

    /// <summary>Returns the value of a key as text; null if the backup lacks it.</summary>
    public string? TextOf(string key, string keyspace = "default") => Records.GetValueOrDefault((keyspace, StoreKey.FromText(key)))?.GetText();

    /// <summary>Returns the records and blocks of this backup that another one lacks, compared in every byte.</summary>
    /// <param name="other">A backup of the same cut.</param>
    /// <param name="allowsLostBlocks">Whether it may lack blocks if it says so, because they were damaged or collected while it was taken.</param>
    public IEnumerable<string> MissingIn(TakenBackup other, bool allowsLostBlocks = false)
    {
        var withBlocks = !allowsLostBlocks || other.Buckets.All(static bucket => bucket.Basis is { LacksBlocks: false });
        return Fingerprints(withBlocks).Except(other.Fingerprints(withBlocks));
    }

    /// <summary>Describes every record with all its fields.</summary>
    public IEnumerable<string> Describe() => Records.Select(static each =>
        $"{each.Key} {each.Value.GetText()} {each.Value.CreateRevision} {each.Value.ModifyRevision} {each.Value.Version} {each.Value.ExpiresAt}");

    private IEnumerable<string> Fingerprints(bool withBlocks) => Records.Where(each => withBlocks || !Blocks.ContainsKey(each.Key.Key))
        .Select(each => $"{each.Key.Keyspace} {Convert.ToHexString(each.Key.Key.Bytes.Span)} {each.Value with { Value = default }} "
            + $"{each.Value.WideFlags} {each.Value.LockIndex} {Castagnoli.Append(0, each.Value.Value.Span)} "
            + $"{Castagnoli.Append(0, Blocks.GetValueOrDefault(each.Key.Key))}");
}
