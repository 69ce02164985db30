using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Finds the blobs that the previous backup has for a bucket. Keys are looked up in ascending order, so it holds one chunk at a time.</summary>
internal sealed class PreviousBlobs(ChunkReader read, IReadOnlyList<ChunkReference> chunks, NumberSet<BackupId> lost)
{
    private int _nextChunk;
    private List<BackupRecord> _records = [];
    private int _nextRecord;

    /// <summary>Returns the blob of the previous record that has the same key and value, or null.</summary>
    public async ValueTask<BlobReference?> FindAsync(StoreRecord record, CancellationToken cancellationToken)
    {
        ChunkReference? chunk = null;
        while (_nextChunk < chunks.Count && chunks[_nextChunk].GetFirstKey() <= record.Key)
        {
            chunk = chunks[_nextChunk++];
        }

        if (chunk is not null)
        {
            (_records, _nextRecord) = (chunk.Blobs.Count == 0 ? [] : await read(chunks, _nextChunk - 1, cancellationToken), 0);
        }

        while (_nextRecord < _records.Count && _records[_nextRecord].Record.Key < record.Key)
        {
            _nextRecord++;
        }

        return _nextRecord < _records.Count && _records[_nextRecord] is var (previous, blob)
            && previous.Key == record.Key && previous.Value.Span.SequenceEqual(record.Value.Span)
            && blob is not null && !lost.Contains(blob.Object.Run, blob.Object.Number) ? blob : null;
    }
}
