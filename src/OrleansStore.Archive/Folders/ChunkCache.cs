using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Folders;

/// <summary>Keeps the chunks that were used last, because neighboring slices of a bucket need the same ones. Safe for concurrent use.</summary>
/// <param name="files">Reads the chunks.</param>
/// <param name="memoryBytes">The memory of the process.</param>
internal sealed class ChunkCache(ObjectFiles files, long memoryBytes)
{
    // The memory of a decoded record besides its bytes.
    private const int RecordBytes = 200;

    // It suffices for all levels of the buckets that are read at a time.
    private const int MaxChunks = 64;

    private readonly long _maxBytes = Math.Min(memoryBytes / 16, 64 * 1024 * 1024);

    // The chunk that was used last comes last.
    private readonly OrderedDictionary<ChunkReference, List<BackupRecord>> _chunks = new(ReferenceEqualityComparer.Instance);
    private long _bytes;

    /// <summary>Returns the records of one chunk in a list. The caller must not change them.</summary>
    public async Task<List<BackupRecord>> ReadAsync(IReadOnlyList<ChunkReference> chunks, int index, CancellationToken cancellationToken)
    {
        var chunk = chunks[index];
        List<BackupRecord>? records;
        lock (_chunks)
        {
            _chunks.TryGetValue(chunk, out records);
        }

        records ??= await files.ReadChunkAsync(chunks, index, new byte[chunk.Object.Bytes], cancellationToken);
        lock (_chunks)
        {
            _bytes += _chunks.Remove(chunk) ? 0 : SizeOf(chunk);
            _chunks.Add(chunk, records);
            while (_chunks.Count > MaxChunks || (_bytes > _maxBytes && _chunks.Count > 1))
            {
                _bytes -= SizeOf(_chunks.GetAt(0).Key);
                _chunks.RemoveAt(0);
            }
        }

        return records;
    }

    private static long SizeOf(ChunkReference chunk) => chunk.Object.Bytes + ((long)RecordBytes * chunk.Records);
}
