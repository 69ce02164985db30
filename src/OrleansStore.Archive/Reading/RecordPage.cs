using OrleansStore.Archive.Chunks;

namespace OrleansStore.Archive.Reading;

/// <summary>Some records of one keyspace in a backup, for an export. They ascend within each bucket, and the buckets follow each other.</summary>
/// <param name="Records">The records. There can be none although more pages follow.</param>
/// <param name="Next">The cursor of the next page; null after the last one.</param>
internal sealed record RecordPage(IReadOnlyList<StoreRecord> Records, int? Next)
{
    private const int MaxChunks = 16;
    private const int EnoughBytes = 512 * 1024;
    private const int RecordOverheadBytes = 64;

    /// <summary>On the first page, whether files or old versions have the prefix.</summary>
    public bool HasFiles { get; private init; }

    /// <summary>Reads a page of the records that have a prefix. It leaves out files, users and roles.</summary>
    /// <param name="reader">The backup.</param>
    /// <param name="keyspace">The name of the keyspace.</param>
    /// <param name="prefix">The prefix, which may be empty.</param>
    /// <param name="cursor">The number of slices of the keyspace that earlier pages covered.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public static async Task<RecordPage> ReadAsync(
        BackupReader reader, string keyspace, ReadOnlyMemory<byte> prefix, int cursor, CancellationToken cancellationToken)
    {
        var summary = reader.Manifest.Summary;
        var buckets = reader.Manifest.Keyspaces.FirstOrDefault(each => each.Name == keyspace)?.Buckets ?? throw new StoreException(
            ErrorCode.NotFound, $"Backup {summary.Id} has no such keyspace. It has: {string.Join(", ", summary.Keyspaces)}.");
        var hasFiles = cursor == 0 && await ((NamespaceId[])[NamespaceId.Files, NamespaceId.Versions]).ToAsyncEnumerable()
            .SelectMany(space => buckets.ToAsyncEnumerable().SelectMany(bucket => reader.ReadPrefixAsync(bucket, space, prefix, cancellationToken)))
            .AnyAsync(cancellationToken);
        List<StoreRecord> records = [];
        var (position, chunks, bytes) = (0, 0, 0L);
        var slices = buckets.SelectMany(static bucket => Enumerable.Range(0, BucketSlices.Of(bucket).Count), static (bucket, i) => (bucket, i));
        foreach (var (bucket, index) in slices)
        {
            if (position++ < cursor || !BackupReader.MayHave(bucket, index, NamespaceId.Default, prefix.Span))
            {
                continue;
            }

            if (chunks++ == MaxChunks || bytes >= EnoughBytes)
            {
                return new RecordPage(records, position - 1) { HasFiles = hasFiles };
            }

            foreach (var (record, _) in await reader.ReadSliceAsync(bucket, index, cancellationToken))
            {
                if (record.Key.Namespace == NamespaceId.Default && record.Key.Bytes.Span.StartsWith(prefix.Span))
                {
                    records.Add(record);
                    bytes += record.Key.Bytes.Length + record.ValueBytes + RecordOverheadBytes;
                }
            }
        }

        return new RecordPage(records, Next: null) { HasFiles = hasFiles };
    }
}
