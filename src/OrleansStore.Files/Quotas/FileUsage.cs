using System.Text;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Quotas;

/// <summary>One measurement of the bytes that count for the file quota of a keyspace.</summary>
internal sealed class FileUsage(long[] fileBytesByBucket, Dictionary<StoreKey, (string Path, long Bytes)> parts)
{
    public static readonly FileUsage None = new([], []);

    private readonly long[] _fileBytesByBucket = fileBytesByBucket;
    private readonly Dictionary<StoreKey, (string Path, long Bytes)> _parts = parts;

    /// <summary>The sizes of all files, and of the parts of all open uploads.</summary>
    public long Bytes { get; } = fileBytesByBucket.Sum() + parts.Values.Sum(static part => part.Bytes);

    /// <summary>Returns the size of a part; 0 if it does not exist.</summary>
    public long BytesOfPart(StoreKey? part) => part is { } key ? _parts.GetValueOrDefault(key).Bytes : 0;

    /// <summary>Returns the size of the parts of all open uploads to a path.</summary>
    public long BytesOfUploadsTo(string path) => _parts.Values.Where(part => part.Path == path).Sum(static part => part.Bytes);

    /// <summary>Takes the next measurement. A bucket that does not answer counts as it did in this one, so that writes to the others continue.</summary>
    /// <returns><see cref="None"/> if the first measurement is incomplete.</returns>
    public async Task<FileUsage> MeasureAgainAsync(FileRecords records)
    {
        var statistics = records.Router.Statistics;
        var surveys = await statistics.QueryAllBucketsAsync(
            (map, bucket) => statistics.ReadAsync(map, bucket, ReadConsistency.Linearizable, CancellationToken.None), isFailure: static _ => false);
        if (this == None && surveys.Contains(null))
        {
            return None;
        }

        long[] files = [.. surveys.Select((survey, bucket) => survey?.FileBytes ?? _fileBytesByBucket[bucket])];
        try
        {
            return new FileUsage(files, await ReadPartsAsync(records));
        }
        catch (StoreException failure) when (failure.IsTransient)
        {
            return this == None ? None : new FileUsage(files, _parts);
        }
    }

    // The parts of an upload that has ended remain until the keeper removes them, and no longer count.
    private static async Task<Dictionary<StoreKey, (string Path, long Bytes)>> ReadPartsAsync(FileRecords records)
    {
        Dictionary<ContentId, string> paths = [];
        await foreach (var upload in Scan(ContentKind.Upload))
        {
            paths[ContentKeys.ContentOf(upload.Key.Bytes.Span)] = Encoding.UTF8.GetString(FileRecordLayout.TailOf(upload.Value).Span);
        }

        Dictionary<StoreKey, (string Path, long Bytes)> found = [];
        await foreach (var part in paths.Count > 0 ? Scan(ContentKind.Part) : AsyncEnumerable.Empty<StoreRecord>())
        {
            if (paths.TryGetValue(ContentKeys.ContentOf(part.Key.Bytes.Span), out var path))
            {
                found[part.Key] = (path, FileRecordLayout.SizeOf(part.Value.Span));
            }
        }

        return found;

        IAsyncEnumerable<StoreRecord> Scan(ContentKind kind) =>
            records.ScanAsync(new StoreKey(NamespaceId.Contents, (byte[])[(byte)kind]), CancellationToken.None);
    }
}
