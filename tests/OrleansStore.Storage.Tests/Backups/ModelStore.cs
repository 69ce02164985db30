using System.Security.Cryptography;
using System.Text;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Archive.Writing;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Tests.Backups;

/// <summary>The buckets of one keyspace as sorted dictionaries, which tests back up and compare with backups. A key that starts with "blob" has one.</summary>
internal sealed class ModelStore(int buckets = 2)
{
    public static readonly StoreId Id = new(new UInt128(0x3F9A1C2E_00000001, 2));
    public static readonly DateTimeOffset Noon = new(2026, 12, 27, 12, 0, 0, TimeSpan.Zero);

    private readonly SortedDictionary<StoreKey, StoreRecord>[] _buckets =
        [.. Enumerable.Range(0, buckets).Select(_ => new SortedDictionary<StoreKey, StoreRecord>())];

    private readonly ulong[] _indexes = new ulong[buckets];

    // The records of each bucket in the last backup.
    private readonly Dictionary<int, List<StoreRecord>> _saved = [];

    /// <summary>Whether backups are frequent ones, which add the changes of each bucket as a layer.</summary>
    public bool UsesLayers { get; init; }

    public int BlobsRead { get; private set; }

    /// <summary>Returns calls that get a few quick attempts.</summary>
    public static TargetCalls CallsTo(IBackupTarget target) => new(target, TimeProvider.System, TimeSpan.Zero);

    public static Pruner PrunerOf(StoreFolder folder) => new(folder, static (step, token) => step(token));

    public static MasterKeys Keys(params char[] digits) =>
        MasterKeys.Parse(Encoding.ASCII.GetBytes(string.Join('\n', digits.Select(digit => new string(digit, 64)))), "test");

    public static StoreRecord Record(string key, byte[] value) => new()
    {
        Key = StoreKey.FromText(key), Value = value, ValueBytes = value.Length, CreateRevision = new(1), ModifyRevision = new(2), Version = 2,
    };

    public static async Task<List<string>> ReadAsync(StoreFolder folder, BackupId id)
    {
        var reader = await BackupReader.OpenAsync(folder, id, CancellationToken.None);
        List<string> lines = [];
        foreach (var bucket in reader.Manifest.Keyspaces[0].Buckets)
        {
            await foreach (var chunk in reader.ReadAsync(bucket, CancellationToken.None))
            {
                foreach (var (record, blob) in chunk)
                {
                    lines.Add(Describe(bucket.Number, record, blob is null ? default : await reader.ReadBlobAsync(blob, CancellationToken.None)));
                }
            }
        }

        return lines;
    }

    public static async Task VerifyAsync(StoreFolder folder, BackupId id) =>
        await (await BackupReader.OpenAsync(folder, id, CancellationToken.None)).VerifyAsync(null, CancellationToken.None);

    public ModelStore Put(int bucket, string key, string value) => Put(bucket, Record(key, Encoding.UTF8.GetBytes(value)));

    public ModelStore Put(int bucket, StoreRecord record)
    {
        _buckets[bucket][record.Key] = record;
        _indexes[bucket]++;
        return this;
    }

    public void Delete(int bucket, StoreKey key) => _indexes[bucket] += _buckets[bucket].Remove(key) ? 1UL : 0;

    public List<string> Describe() =>
        [.. _buckets.SelectMany((bucket, number) => bucket.Values.Select(record => Describe((uint)number, record, HasBlob(record) ? BlobOf(record) : null)))];

    public async Task<BackupManifest> BackUpAsync(StoreFolder folder, ulong sequence, DateTimeOffset? time = null, Func<Task>? confirm = null)
    {
        var (now, token) = (time ?? Noon, CancellationToken.None);
        var states = _buckets.Zip(_indexes, (bucket, index) => (Records: bucket.Values.ToList(), Index: index)).ToList();
        var id = sequence == 0 ? BackupId.ForRescue(folder.Store, now) : BackupId.Create(folder.Store, now, sequence);
        var writer = await BackupWriter.StartAsync(folder, id, new RunOptions { IsFrequent = UsesLayers }, token);
        await (confirm?.Invoke() ?? Task.CompletedTask);
        var policy = new KeyspacePolicy { Synchronous = ["dc1"], Acknowledge = Acknowledgement.AllSynchronous, History = TimeSpan.FromHours(1) };
        writer.Begin(now, epoch: 3, [new BackupKeyspace(0, "default", buckets) { Primary = "dc1", Policy = policy }]);
        foreach (var (number, (records, index)) in states.Index())
        {
            var (bucket, position) = (new BucketId((uint)number), new BucketPosition(1, index));
            if (!writer.TryReuse(bucket, origin: 1, index))
            {
                await (writer.FindBase(bucket, origin: 1) is { } previous
                    ? AddLayerAsync(writer, bucket, position, previous, records)
                    : CopyAsync(writer.OpenBucket(bucket, position), records, UsesLayers ? new LayerBasis(0, now) : null));
            }
        }

        var manifest = await writer.CommitAsync(token);
        states.Index().ToList().ForEach(each => _saved[each.Index] = each.Item.Records);
        return manifest;
    }

    private static bool HasBlob(StoreRecord record) => record.Key.Bytes.Span.StartsWith("blob"u8);

    private static byte[] BlobOf(StoreRecord record) => [.. "content of "u8, .. record.Key.Bytes.Span, .. record.Value.Span];

    private static string Describe(uint bucket, StoreRecord record, ReadOnlyMemory<byte> blob) =>
        $"{bucket} {record.Key.Namespace} {Convert.ToHexString(record.Key.Bytes.Span)} {record.ValueBytes} {Digest(record.Value)} {record.ContentType} "
        + $"{record.CreateRevision} {record.ModifyRevision} {record.Version} {record.ExpiresAt} {record.Flags} {blob.Length} {Digest(blob)}";

    private static string Digest(ReadOnlyMemory<byte> bytes) => Convert.ToHexString(SHA256.HashData(bytes.Span), 0, 8);

    private async Task CopyAsync(BucketWriter writer, List<StoreRecord> records, LayerBasis? basis)
    {
        using (writer)
        {
            foreach (var record in records)
            {
                await AddAsync(writer, record);
            }

            writer.Bucket = writer.Bucket with { Basis = basis };
            await writer.CompleteAsync(default);
        }
    }

    private async Task AddLayerAsync(BackupWriter writer, BucketId bucket, BucketPosition position, BackupBucket previous, List<StoreRecord> records)
    {
        var (saved, present) = (_saved[(int)bucket.Number], records.ToDictionary(static record => record.Key));
        var keys = saved.Except(records).Concat(records.Except(saved)).Select(static record => record.Key).Distinct().Order().ToList();
        using var layer = writer.OpenLayer(bucket, position, previous, keys.Count);
        foreach (var key in keys)
        {
            await (present.TryGetValue(key, out var record)
                ? AddAsync(await layer.BeginPutAsync(key, isNew: !await layer.HadAsync(key, default), default), record)
                : layer.RemoveAsync(key, default));
        }

        await layer.CompleteAsync(previous.Basis!, default);
    }

    private ValueTask AddAsync(BucketWriter writer, StoreRecord record) =>
        HasBlob(record) ? writer.AddAsync(record, _ => ReadBlob(record), default) : writer.AddAsync(record, default);

    private ValueTask<ReadOnlyMemory<byte>> ReadBlob(StoreRecord record)
    {
        BlobsRead++;
        return new(BlobOf(record));
    }
}
