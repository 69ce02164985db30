using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Writes the records of one bucket. Used by one caller at a time.</summary>
internal sealed class BucketWriter : IDisposable
{
    // These bound the memory of a bucket, and let it encode the next object while the target stores the last ones.
    private const int MaxPendingUploads = 8;
    private const int MaxPendingBytes = 4 * 1024 * 1024;

    private readonly ObjectUploader _uploader;
    private readonly Dictionary<string, ChunkReference> _previousChunks;
    private readonly PreviousBlobs[] _previousBlobs;
    private readonly Action<BackupBucket> _complete;
    private readonly Action<ChunkReference> _count;
    private readonly ChunkBuilder _builder;
    private readonly List<ChunkReference> _chunks = [];
    private readonly Queue<(Task Stored, int Bytes)> _uploads = new();
    private readonly byte[] _lastKeyBytes = new byte[VersionKeys.MaxBytes];
    private StoreKey _lastKey;

    /// <param name="uploader">Stores the objects.</param>
    /// <param name="empty">The bucket without its chunks.</param>
    /// <param name="previous">The levels of the bucket in the previous backup.</param>
    /// <param name="lost">The objects of that backup that must not be reused.</param>
    /// <param name="readPrevious">Reads a chunk of that backup, to find its blobs.</param>
    /// <param name="count">Receives each chunk at once.</param>
    /// <param name="complete">Receives the bucket when it is stored.</param>
    public BucketWriter(
        ObjectUploader uploader, BackupBucket empty, IReadOnlyList<IReadOnlyList<ChunkReference>> previous, NumberSet<BackupId> lost,
        ChunkReader readPrevious, Action<ChunkReference> count, Action<BackupBucket> complete)
    {
        (_uploader, Bucket, _count, _complete) = (uploader, empty, count, complete);
        var intact = previous.Select(chunks => chunks.Where(chunk => !lost.Contains(chunk.Object.Run, chunk.Object.Number)).ToList()).ToList();
        _previousChunks = intact.Take(1).SelectMany(chunks => chunks).DistinctBy(chunk => chunk.Object.Hash)
            .ToDictionary(chunk => chunk.Object.Hash, StringComparer.Ordinal);
        _previousBlobs = [.. intact.Select(chunks => new PreviousBlobs(readPrevious, chunks, lost))];
        _builder = new ChunkBuilder(uploader.Codec.BoundarySeed);
    }

    /// <summary>The description of the bucket. The caller may change it until the bucket is complete.</summary>
    /// <remarks>The new chunks are a layer if it has <see cref="BackupBucket.VisibleRecords"/>, and otherwise its whole copy.</remarks>
    public BackupBucket Bucket { get; set; }

    /// <summary>Adds the next record or tombstone. Its blob, if it has one, must be one of the previous backup.</summary>
    public ValueTask AddAsync(BackupRecord record, CancellationToken cancellationToken)
    {
        Accept(record.Record);
        return _builder.Add(record.Record, record.Blob, record.IsTombstone) ? FlushAsync(cancellationToken) : default;
    }

    /// <summary>Adds the next record, and copies its bytes.</summary>
    /// <exception cref="ArgumentException">The key is not above the last one, or the record has an owner or lacks its value.</exception>
    public ValueTask AddAsync(StoreRecord record, CancellationToken cancellationToken) => AddAsync(new BackupRecord(record, Blob: null), cancellationToken);

    /// <summary>Adds the next record with a blob. The key and the value of the record must determine the bytes of the blob.</summary>
    /// <param name="record">The record.</param>
    /// <param name="read">Returns at most <see cref="ObjectReference.MaxBytes"/>. It is not called if the previous backup has the blob.</param>
    /// <param name="cancellationToken">Cancels the backup.</param>
    public async ValueTask AddAsync(StoreRecord record, Func<CancellationToken, ValueTask<ReadOnlyMemory<byte>>> read, CancellationToken cancellationToken)
    {
        Accept(record);
        BlobReference? blob = null;
        for (var level = _previousBlobs.Length - 1; level >= 0 && blob is null; level--)
        {
            blob = await _previousBlobs[level].FindAsync(record, cancellationToken);
        }

        if (blob is null)
        {
            var bytes = await read(cancellationToken);
            blob = new BlobReference(Upload(Area.Blobs, bytes.Span, _uploader.Codec.Hash(bytes.Span), cancellationToken));
            await WaitForUploadsAsync(MaxPendingUploads);
        }

        if (_builder.Add(record, blob))
        {
            await FlushAsync(cancellationToken);
        }
    }

    /// <summary>Waits until everything is stored and checked, and adds the bucket to the backup.</summary>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        if (_builder.Records > 0)
        {
            await FlushAsync(cancellationToken);
        }

        await WaitForUploadsAsync(0);
        _complete(Bucket switch
        {
            { VisibleRecords: null } => Bucket with { Chunks = _chunks },
            _ when _chunks.Count > 0 => Bucket with { Layers = [.. Bucket.Layers ?? [], _chunks] },
            _ => Bucket with { VisibleRecords = Bucket.Layers is null ? null : Bucket.VisibleRecords },
        });
    }

    public void Dispose() => _builder.Dispose();

    private void Accept(StoreRecord record)
    {
        if (!_lastKey.IsDefault && record.Key <= _lastKey)
        {
            throw new ArgumentException("The records of a bucket must be added in ascending order.", nameof(record));
        }

        if (record.Owner is not null || record.Value.Length != record.ValueBytes)
        {
            throw new ArgumentException("A record in a backup has no owner, and has its whole value.", nameof(record));
        }

        record.Key.Bytes.CopyTo(_lastKeyBytes);
        _lastKey = new StoreKey(record.Key.Namespace, _lastKeyBytes.AsMemory(0, record.Key.Bytes.Length));
    }

    private ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var hash = _uploader.Codec.Hash(_builder.Bytes);
        var first = _builder.FirstKey;
        _chunks.Add(_previousChunks.GetValueOrDefault(hash) ?? new ChunkReference(
            Upload(Area.Chunks, _builder.Bytes, hash, cancellationToken), _builder.Records, first.Namespace.Value, first.Bytes, _builder.Blobs));
        _builder.Clear();
        _count(_chunks[^1]);
        return WaitForUploadsAsync(MaxPendingUploads);
    }

    private ObjectReference Upload(string area, ReadOnlySpan<byte> plain, string hash, CancellationToken cancellationToken)
    {
        var (reference, stored) = _uploader.Start(area, plain, hash, cancellationToken);
        _uploads.Enqueue((stored, plain.Length));
        return reference;
    }

    private async ValueTask WaitForUploadsAsync(int maxPending)
    {
        while (_uploads.Count > maxPending || (_uploads.Count > 1 && _uploads.Sum(upload => upload.Bytes) > MaxPendingBytes))
        {
            // A failed upload stays in the queue, so the bucket can never be completed without it.
            await _uploads.Peek().Stored;
            _ = _uploads.Dequeue();
        }
    }
}
