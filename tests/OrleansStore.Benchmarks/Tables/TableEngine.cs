using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Storage;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;
using OrleansStore.Tables;

namespace OrleansStore.Benchmarks.Tables;

/// <summary>The tables of a folder, with a sorted dictionary for the unflushed changes of each bucket. Every flush commits a snapshot.</summary>
internal sealed class TableEngine(DataFolder folder, FileReplicaStorage storage) : IEngine
{
    private static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    private readonly Bucket[] _buckets = [.. Enumerable.Range(0, IEngine.Buckets).Select(static number => new Bucket(new BucketId((uint)number)))];
    private ulong _lastIndex;

    public static async Task<IEngine> OpenAsync(string path, MasterKeys? keys)
    {
        var folder = await DataFolder.OpenAsync(new LocalFileSystem(), path);
        await folder.UnlockAsync(keys, TimeProvider.System);
        await folder.InitializeAsync(new StoreIdentity(new StoreId(1), 1, "dc1"));
        var storage = await FileReplicaStorage.OpenAsync(folder, new StorageOptions(), TaskScheduler.Default, TimeProvider.System, new UnusedLog());
        storage.Tables!.CacheBytes = IEngine.CacheBytes;
        return new TableEngine(folder, storage);
    }

    public ValueTask PutAsync(byte[] key, byte[] value)
    {
        var (bucket, bytes) = (_buckets[key[0]], key.Length + value.Length);
        var isNew = Get(key) is null;
        bucket.Changes[key] = new TableChange(key, value.AsSpan().ToArray(), isNew ? 1 : bucket.Changes.GetValueOrDefault(key).Weight);
        bucket.LiveBytes += isNew ? bytes : 0;
        return bucket.Changes.Count * bytes < IEngine.WriteBufferBytes / IEngine.Buckets ? default : FlushAsync(bucket);
    }

    public async ValueTask SettleAsync()
    {
        foreach (var bucket in _buckets)
        {
            await FlushAsync(bucket);
        }
    }

    public byte[]? Get(byte[] key) => _buckets[key[0]].Changes.TryGetValue(key, out var change)
        ? change.Value.ToArray()
        : _buckets[key[0]].Tables?.Find(key, static (_, value) => value.ToArray());

    public int Scan(byte[] start, int count)
    {
        using var cursor = _buckets[start[0]].Tables!.Seek(start);
        var bytes = 0;
        while (count-- > 0 && cursor.MoveNext())
        {
            bytes += cursor.Key.Length + cursor.Value.Length;
        }

        return bytes;
    }

    public async ValueTask DisposeAsync()
    {
        await storage.DisposeAsync();
        await folder.DisposeAsync();
    }

    private async ValueTask FlushAsync(Bucket bucket)
    {
        var store = storage.Tables!;
        bucket.MoveTo(await store.FlushAsync(bucket.Id, new TableFlush(bucket.Tables, bucket.Changes.Values, 0, bucket.LiveBytes, []), CancellationToken.None));
        bucket.Changes.Clear();
        var metadata = new SnapshotMetadata(new LogIndex(++_lastIndex), new Term(1), GroupConfig.Empty);
        await using var snapshot = await store.CreateSnapshotAsync(bucket.Id, new Revision(_lastIndex), metadata, bucket.Tables!, expectedBytes: 0);
        await snapshot.CommitAsync();
        while (await store.MaintainAsync(CancellationToken.None))
        {
            if (bucket.Tables!.PinMerged() is { } merged)
            {
                bucket.MoveTo(merged);
            }
        }
    }

    private sealed class Bucket(BucketId id)
    {
        private TablePin? _pin;

        public BucketId Id => id;

        public SortedDictionary<byte[], TableChange> Changes { get; } = new(Order);

        public ITableSet? Tables => _pin?.Tables;

        public long LiveBytes { get; set; }

        public void MoveTo(TablePin pin)
        {
            _pin?.Dispose();
            _pin = pin;
        }
    }

    private sealed class UnusedLog : ILogCompletions
    {
        public void OnCompleted(in AppendCompletion completion)
        {
        }

        public void OnBatchEnd()
        {
        }

        public void OnCapacity()
        {
        }

        public void OnFenced(BucketId bucket, WriterEpoch writer)
        {
        }

        public void OnFailed(StoreException reason) => throw reason;
    }
}
