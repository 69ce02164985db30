namespace OrleansStore.Benchmarks.Tables;

/// <summary>An ordered map on disk, without a log and without compression. The first byte of a key selects its bucket.</summary>
internal interface IEngine : IAsyncDisposable
{
    const int Buckets = 8;
    const int CacheBytes = 32 << 20;
    const int WriteBufferBytes = 16 << 20;

    /// <summary>Reads the old value and then writes the new one, as the state machine does.</summary>
    ValueTask PutAsync(byte[] key, byte[] value);

    /// <summary>Flushes all writes, and finishes the merges that are due.</summary>
    ValueTask SettleAsync();

    byte[]? Get(byte[] key);

    /// <summary>Visits entries without copying them, and returns their size.</summary>
    int Scan(byte[] start, int count);
}
