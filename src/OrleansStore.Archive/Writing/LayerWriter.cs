using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Writing;

/// <summary>Writes the changes of a bucket as a layer, merged with the layers that it replaces. Used by one caller at a time.</summary>
/// <param name="records">Writes the layer. Its bucket has the layers that stay.</param>
/// <param name="previous">The bucket in the previous backup.</param>
/// <param name="read">Reads the chunks of that backup.</param>
internal sealed class LayerWriter(BucketWriter records, BackupBucket previous, ChunkReader read) : IDisposable
{
    private readonly BucketSlices _replaced = new([.. previous.Layers?.Skip(records.Bucket.Layers?.Count ?? 0) ?? []]);
    private Queue<BackupRecord> _carried = [];
    private int _nextSlice;
    private long _visible = previous.Records;

    /// <summary>Returns whether the previous backup has a record with a key. It may read a chunk of each level.</summary>
    public Task<bool> HadAsync(StoreKey key, CancellationToken cancellationToken) => BucketSlices.Of(previous).ContainsAsync(key, read, cancellationToken);

    /// <summary>Begins the next key, which has a record now. The caller must add that record to the result.</summary>
    /// <param name="key">The key. Keys must ascend.</param>
    /// <param name="isNew">Whether the previous backup has no record with that key.</param>
    /// <param name="cancellationToken">Cancels the backup.</param>
    public async ValueTask<BucketWriter> BeginPutAsync(StoreKey key, bool isNew, CancellationToken cancellationToken)
    {
        await CarryUpToAsync(key, cancellationToken);
        _visible += isNew ? 1 : 0;
        return records;
    }

    /// <summary>Hides the record that the previous backup has for the next key.</summary>
    public async ValueTask RemoveAsync(StoreKey key, CancellationToken cancellationToken)
    {
        await CarryUpToAsync(key, cancellationToken);
        await records.AddAsync(BackupRecord.TombstoneOf(key), cancellationToken);
        _visible--;
    }

    /// <inheritdoc cref="BucketWriter.CompleteAsync"/>
    public async Task CompleteAsync(LayerBasis basis, CancellationToken cancellationToken)
    {
        await CarryUpToAsync(key: null, cancellationToken);
        records.Bucket = records.Bucket with { Basis = basis, VisibleRecords = _visible };
        await records.CompleteAsync(cancellationToken);
    }

    public void Dispose() => records.Dispose();

    /// <summary>Copies the records of the replaced layers that precede a key, or all for null, and drops the record of that key.</summary>
    private async ValueTask CarryUpToAsync(StoreKey? key, CancellationToken cancellationToken)
    {
        while (_carried.Count > 0 || _nextSlice < _replaced.Count)
        {
            if (!_carried.TryPeek(out var next))
            {
                _carried = new Queue<BackupRecord>(await _replaced.ReadAsync(_nextSlice++, read, cancellationToken));
            }
            else if (next.Record.Key > key)
            {
                return;
            }
            else if (_carried.Dequeue().Record.Key != key)
            {
                await records.AddAsync(next, cancellationToken);
            }
        }
    }
}
