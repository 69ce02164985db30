using System.Runtime.CompilerServices;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Files.Records;
using static OrleansStore.Archive.Chunks.BucketSlices;

namespace OrleansStore.Backup.Restores;

/// <summary>Reads the records of one slice of a bucket. It returns none for a slice that is left out.</summary>
internal delegate Task<List<BackupRecord>> ChunkSource(BackupBucket bucket, int index, CancellationToken cancellationToken);

/// <summary>Joins the names of one keyspace with their layouts and blocks, which lie in another bucket if the file was ever moved.</summary>
/// <remarks>It sorts a batch of names by content, so it reads a chunk of blocks at most once for each batch. Not safe for concurrent use.</remarks>
/// <param name="buckets">All buckets of the keyspace.</param>
/// <param name="read">Reads their chunks.</param>
/// <param name="batchBytes">The memory for a batch of names.</param>
internal sealed class FileJoin(IReadOnlyList<BackupBucket> buckets, ChunkSource read, int batchBytes)
{
    private const int NameOverheadBytes = 250;

    private readonly Cursor _layouts = new(ContentKind.Layout, buckets, read);
    private readonly Cursor _blocks = new(ContentKind.Block, buckets, read);

    /// <summary>Whether a record describes a file that has blocks, and so is not loaded like other records.</summary>
    public static bool Takes(StoreRecord record) => record.Key.Namespace == NamespaceId.Contents || IsName(record);

    /// <summary>Whether a record is the name or an old version of a file that has blocks.</summary>
    public static bool IsName(StoreRecord record) =>
        record.Key.Namespace.HoldsFiles && FileRecordLayout.ContentOf(record.Value.Span) != ContentId.None;

    /// <summary>Finds the bytes of each name, always in the same order. The file is null if its layout or one of its blocks is missing.</summary>
    /// <exception cref="InvalidDataException">A name or a layout is malformed.</exception>
    public async IAsyncEnumerable<(StoreKey Name, BackupFile? File)> RunAsync(
        IAsyncEnumerable<StoreRecord> names, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The bytes are copied, so that their chunks can be freed.
        var copies = names.Select(static name => name with { Key = new(name.Key.Namespace, name.Key.Bytes.ToArray()), Value = name.Value.ToArray() });
        await foreach (var batch in copies.InBatchesAsync(batchBytes, static name => name.Key.Bytes.Length + name.Value.Length + NameOverheadBytes))
        {
            foreach (var name in batch.OrderBy(static name => FileRecordLayout.ContentOf(name.Value.Span).Value))
            {
                yield return (name.Key, await FindAsync(name, cancellationToken));
            }
        }
    }

    private async Task<BackupFile?> FindAsync(StoreRecord name, CancellationToken cancellationToken)
    {
        var file = FileRecordLayout.Decode(name);
        var layout = file.HasLayout && await _layouts.ReadAsync(file.Content, cancellationToken).ToListAsync(cancellationToken) is [var found]
            ? PartLayout.Decode(found.Record.Value.Span)
            : null;
        if (file.HasLayout && layout is null)
        {
            return null;
        }

        Dictionary<(ulong Part, long Start), BlobReference> blocks = [];
        await foreach (var (record, blob) in _blocks.ReadAsync(file.Content, cancellationToken))
        {
            if (blob is { Bytes: > 0 })
            {
                var (part, end) = ContentKeys.PlaceOf(record.Key.Bytes.Span);
                blocks[(part, end - blob.Bytes)] = blob;
            }
        }

        List<BlobReference> blobs = [];
        foreach (var (part, size) in (layout ?? PartLayout.Empty).Parts.Add((0, file.Size - (layout?.Size ?? 0))))
        {
            for (var start = 0L; start != size; start += blobs[^1].Bytes)
            {
                if (start > size || !blocks.TryGetValue((part, start), out var blob))
                {
                    return null;
                }

                blobs.Add(blob);
            }
        }

        return new BackupFile(name, layout, blobs);
    }

    /// <summary>Finds the records of one kind by their content, and keeps the chunk that it read last.</summary>
    private sealed class Cursor(ContentKind kind, IReadOnlyList<BackupBucket> buckets, ChunkSource read)
    {
        private (uint Bucket, int Index)? _chunk;
        private List<BackupRecord> _records = [];

        public async IAsyncEnumerable<BackupRecord> ReadAsync(ContentId content, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            // The buckets divide the 16 hash bits into equal ranges.
            var (prefix, bucket) = (ContentKeys.Of(kind, content), buckets[(int)(((long)content.Bits * buckets.Count) >> 16)]);
            var starts = BucketSlices.Of(bucket).Starts;
            var end = CountLeading(starts, start => start < prefix || HasPrefix(start));
            for (var index = Math.Max(0, CountLeading(starts, start => start <= prefix) - 1); index < end; index++)
            {
                if (_chunk != (bucket.Number, index))
                {
                    _records = await read(bucket, index, cancellationToken);
                    _chunk = (bucket.Number, index);
                }

                for (var i = CountLeading(_records, each => each.Record.Key < prefix); i < _records.Count && HasPrefix(_records[i].Record.Key); i++)
                {
                    yield return _records[i];
                }
            }

            bool HasPrefix(StoreKey key) => key.Namespace == prefix.Namespace && key.Bytes.Span.StartsWith(prefix.Bytes.Span);
        }
    }
}
