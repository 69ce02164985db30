using System.Runtime.CompilerServices;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Targets;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Archive.Reading;

/// <summary>Reads one backup. It checks every byte before it returns it. Safe for concurrent use.</summary>
/// <remarks>Errors are those of <see cref="ManifestFiles"/>, and <see cref="ErrorCode.Unavailable"/> if the target fails.</remarks>
internal sealed class BackupReader
{
    private const int MaxProbedChunks = 64;
    private const int ConcurrentProbes = 8;

    private readonly ObjectFiles _objects;
    private readonly ChunkCache _cache;

    private BackupReader(StoreFolder folder, BackupManifest manifest)
    {
        (Folder, Manifest) = (folder, manifest);
        _objects = new ObjectFiles(folder, ObjectCodec.ForReading(manifest.Summary, folder.Keys));
        _cache = new ChunkCache(_objects, folder.MemoryBytes);
    }

    public StoreFolder Folder { get; }

    public BackupManifest Manifest { get; }

    /// <summary>Opens a backup of any store in a target.</summary>
    public static async Task<BackupReader> OpenAsync(TargetCalls calls, BackupId id, MasterKeys? keys, CancellationToken cancellationToken) =>
        await OpenAsync(
            await StoreFolder.FindAsync(calls, id, keys, cancellationToken) ?? throw ManifestFiles.NotFound(id, calls.Target.Location), id, cancellationToken);

    public static async Task<BackupReader> OpenAsync(StoreFolder folder, BackupId id, CancellationToken cancellationToken) =>
        new(folder, await folder.ReadManifestAsync(id, cancellationToken));

    /// <summary>Whether a slice of a bucket can have keys with a prefix.</summary>
    public static bool MayHave(BackupBucket bucket, int slice, NamespaceId namespaceId, ReadOnlySpan<byte> prefix) =>
        BucketSlices.Of(bucket).Starts is var starts && Compare(starts[slice], namespaceId, prefix) <= 0
        && (slice + 1 == starts.Count || Compare(starts[slice + 1], namespaceId, prefix) >= 0);

    /// <summary>Returns a reader of the same backup that makes its calls through another instance of its folder.</summary>
    public BackupReader Through(StoreFolder folder) => new(folder, Manifest);

    /// <summary>Returns the records of a bucket in ascending order, one slice at a time. Their memory stays valid.</summary>
    public async IAsyncEnumerable<IReadOnlyList<BackupRecord>> ReadAsync(BackupBucket bucket, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var i = 0; i < BucketSlices.Of(bucket).Count; i++)
        {
            yield return await ReadSliceAsync(bucket, i, cancellationToken);
        }
    }

    /// <summary>Returns the records of a bucket that have a prefix, which may be empty. It reads only the slices that can have some.</summary>
    public async IAsyncEnumerable<BackupRecord> ReadPrefixAsync(
        BackupBucket bucket, NamespaceId namespaceId, ReadOnlyMemory<byte> prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var i = 0; i < BucketSlices.Of(bucket).Count; i++)
        {
            if (MayHave(bucket, i, namespaceId, prefix.Span))
            {
                var records = await ReadSliceAsync(bucket, i, cancellationToken);
                foreach (var record in records.Where(each => Compare(each.Record.Key, namespaceId, prefix.Span) == 0))
                {
                    yield return record;
                }
            }
        }
    }

    /// <summary>Returns the records of one slice of a bucket, which may be none. Their memory stays valid.</summary>
    public async Task<List<BackupRecord>> ReadSliceAsync(BackupBucket bucket, int slice, CancellationToken cancellationToken)
    {
        var records = bucket.Layers is null
            ? await _objects.ReadChunkAsync(bucket.Chunks, slice, new byte[bucket.Chunks[slice].Object.Bytes], cancellationToken)
            : await BucketSlices.Of(bucket).ReadAsync(slice, _cache.ReadAsync, cancellationToken);
        records.RemoveAll(static record => record.IsTombstone);
        return Manifest.Summary is { UsesRelativeExpiries: true, Time: var time }
            ? records.ConvertAll(each => each with { Record = RelativeExpiry.Resolve(each.Record, time) })
            : records;
    }

    public async Task<ReadOnlyMemory<byte>> ReadBlobAsync(BlobReference blob, CancellationToken cancellationToken)
    {
        var plain = new byte[blob.Bytes];
        await _objects.ReadAsync(Area.Blobs, blob.Object, plain, cancellationToken);
        return plain;
    }

    /// <summary>Reads every chunk and blob, and throws at the first damage.</summary>
    /// <param name="recordsDone">Receives the number of records that were checked so far.</param>
    /// <param name="cancellationToken">Cancels the verification.</param>
    public Task VerifyAsync(Action<long>? recordsDone, CancellationToken cancellationToken) => VerifyAsync(Manifest.Keyspaces, recordsDone, cancellationToken);

    /// <summary>Verifies some keyspaces of the backup.</summary>
    public async Task VerifyAsync(IEnumerable<BackupKeyspace> keyspaces, Action<long>? recordsDone, CancellationToken cancellationToken)
    {
        var done = 0L;
        foreach (var bucket in keyspaces.SelectMany(keyspace => keyspace.Buckets))
        {
            // Hidden records and tombstones are checked, but do not count.
            var end = done + bucket.Records;
            foreach (var (chunks, i) in bucket.Levels.SelectMany(static chunks => Enumerable.Range(0, chunks.Count), static (chunks, i) => (chunks, i)))
            {
                using var plain = new PooledBytes(chunks[i].Object.Bytes);
                var records = await _objects.ReadChunkAsync(chunks, i, plain.Memory, cancellationToken);
                foreach (var blob in records.Select(record => record.Blob).OfType<BlobReference>())
                {
                    await _objects.CheckAsync(Area.Blobs, blob.Object, cancellationToken);
                }

                done = Math.Min(done + records.Count, end);
                recordsDone?.Invoke(done);
            }
        }
    }

    /// <summary>Looks for the newest objects of a keyspace, or of all for null. A copy of a target that was made during backups lacks those.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.BackupDamaged"/>: one is missing.</exception>
    public async Task ProbeAsync(string? keyspace, CancellationToken cancellationToken)
    {
        var chunks = Manifest.Keyspaces.Where(each => keyspace is null || each.Name == keyspace).SelectMany(static each => each.Buckets)
            .SelectMany(static bucket => bucket.AllChunks).OrderByDescending(static chunk => (chunk.Object.Run.Sequence, chunk.Object.Number));
        foreach (var batch in chunks.Take(MaxProbedChunks).Chunk(ConcurrentProbes))
        {
            await Task.WhenAll(batch.Select(ProbeChunkAsync));
        }

        async Task ProbeChunkAsync(ChunkReference chunk)
        {
            using var plain = new PooledBytes(chunk.Object.Bytes);
            var blobs = (await _objects.ReadChunkAsync(chunk, plain.Memory, cancellationToken)).Select(static each => each.Blob?.Object);
            if (blobs.OfType<ObjectReference>().MaxBy(static blob => (blob.Run.Sequence, blob.Number)) is { } newest
                && ObjectFiles.NameOf(Area.Blobs, newest) is var name && !await Folder.ExistsAsync(name, cancellationToken))
            {
                throw Folder.Damage(name, "it is missing");
            }
        }
    }

    // Negative before the keys with the prefix, and positive after them.
    private static int Compare(StoreKey key, NamespaceId namespaceId, ReadOnlySpan<byte> prefix) =>
        key.Namespace != namespaceId ? key.Namespace.Value.CompareTo(namespaceId.Value)
        : key.Bytes.Span.StartsWith(prefix) ? 0
        : key.Bytes.Span.SequenceCompareTo(prefix);
}
