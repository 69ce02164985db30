using RocksDbSharp;

namespace OrleansStore.Benchmarks.Tables;

/// <summary>One RocksDB database with leveled compaction and Bloom filters. Its indexes and filters stay in memory, in addition to the cache.</summary>
internal sealed class RocksEngine(string path) : IEngine
{
    private const int BatchEntries = 2000;

    private readonly RocksDbSharp.WriteOptions _withoutLog = new RocksDbSharp.WriteOptions().DisableWal(1);
    private readonly WriteBatch _batch = new();
    private readonly RocksDb _database = RocksDb.Open(
        new DbOptions().SetCreateIfMissing().SetCompression(Compression.No).SetWriteBufferSize(IEngine.WriteBufferBytes).SetBlockBasedTableFactory(
            new BlockBasedTableOptions().SetBlockCache(Cache.CreateLru(IEngine.CacheBytes)).SetFilterPolicy(BloomFilterPolicy.Create(10, false))),
        path);

    public ValueTask PutAsync(byte[] key, byte[] value)
    {
        _ = Get(key);
        if (_batch.Put(key, value).Count() == BatchEntries)
        {
            Write();
        }

        return default;
    }

    public async ValueTask SettleAsync()
    {
        Write();
        _database.Flush(new FlushOptions().SetWaitForFlush(true));
        while (_database.GetProperty("rocksdb.compaction-pending") != "0" || _database.GetProperty("rocksdb.num-running-compactions") != "0")
        {
            await Task.Delay(100);
        }
    }

    public byte[]? Get(byte[] key) => _database.Get(key);

    public int Scan(byte[] start, int count)
    {
        using var iterator = _database.NewIterator();
        var bytes = 0;
        for (iterator.Seek(start); count-- > 0 && iterator.Valid(); iterator.Next())
        {
            bytes += iterator.GetKeySpan().Length + iterator.GetValueSpan().Length;
        }

        return bytes;
    }

    public ValueTask DisposeAsync()
    {
        _batch.Dispose();
        _database.Dispose();
        return default;
    }

    private void Write()
    {
        _database.Write(_batch, _withoutLog);
        _batch.Clear();
    }
}
