using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>Finds the objects of a backup that the next run must write again. It looks for all of them in a list, and reads a bounded share.</summary>
internal sealed class ParentCheck
{
    private const int MaxReads = 1000;
    private const int ConcurrentReads = 4;

    private readonly ObjectFiles _files;
    private readonly NumberSet<(string Area, BackupId Run)> _present = new();

    // One object in this many is read. The seed makes each run choose others.
    private readonly ulong _stride;
    private readonly ulong _seed;
    private ulong _oldestLostRun = ulong.MaxValue;

    private ParentCheck(ObjectFiles files, ulong stride, ulong seed) => (_files, _stride, _seed) = (files, stride, seed);

    /// <summary>The chunks and blobs that are missing or altered. A run numbers both kinds in one series.</summary>
    public NumberSet<BackupId> Lost { get; } = new();

    /// <summary>The name of the lost object that was written first; null if none is lost.</summary>
    public string? OldestLost { get; private set; }

    /// <summary>The chunks that are lost, or that refer to a lost blob.</summary>
    public HashSet<ObjectReference> AffectedChunks { get; } = [];

    /// <summary>Whether an object is altered and others were not read, so that none can be trusted.</summary>
    public bool MayHaveMissedDamage { get; private set; }

    public static async Task<ParentCheck> RunAsync(
        StoreFolder folder, BackupManifest parent, ObjectCodec codec, long maxReadBytes, CancellationToken cancellationToken)
    {
        var chunks = parent.Keyspaces.SelectMany(keyspace => keyspace.Buckets).SelectMany(bucket => bucket.AllChunks).ToList();
        var stride = 1 + Math.Max(parent.Summary.StoredBytes / maxReadBytes, chunks.Sum(chunk => 1L + chunk.Blobs.Count) / MaxReads);
        var check = new ParentCheck(new ObjectFiles(folder, codec), (ulong)stride, new SplitMix64(parent.Summary.Id.Sequence).NextUInt64());
        foreach (var area in (string[])[Area.Chunks, Area.Blobs])
        {
            await foreach (var name in folder.ListAsync(area, cancellationToken))
            {
                if (ObjectFiles.ParseName(name) is var (run, number))
                {
                    check._present.Add((area, run), number);
                }
            }
        }

        foreach (var batch in chunks.Chunk(ConcurrentReads))
        {
            foreach (var (chunk, lost) in batch.Zip(await Task.WhenAll(batch.Select(chunk => check.FindLostAsync(chunk, cancellationToken)))))
            {
                lost.ForEach(each => check.AddLost(each == chunk.Object ? Area.Chunks : Area.Blobs, each));
                check.AffectedChunks.UnionWith(lost.Count > 0 ? [chunk.Object] : []);
            }
        }

        return check;
    }

    private void AddLost(string area, ObjectReference lost)
    {
        Lost.Add(lost.Run, lost.Number);
        if (lost.Run.Sequence < _oldestLostRun)
        {
            (_oldestLostRun, OldestLost) = (lost.Run.Sequence, ObjectFiles.NameOf(area, lost));
        }
    }

    private async Task<List<ObjectReference>> FindLostAsync(ChunkReference chunk, CancellationToken cancellationToken)
    {
        List<ObjectReference> blobs = [];
        List<ObjectReference> lost = await IsIntactAsync(Area.Chunks, chunk.Object, mustRead: chunk.Blobs.Count > 0, ListBlobsAsync) ? [] : [chunk.Object];
        foreach (var blob in blobs)
        {
            if (!await IsIntactAsync(Area.Blobs, blob, mustRead: false, () => _files.CheckAsync(Area.Blobs, blob, cancellationToken)))
            {
                lost.Add(blob);
            }
        }

        return lost;

        async Task ListBlobsAsync()
        {
            using var plain = new PooledBytes(chunk.Object.Bytes);
            blobs.AddRange((await _files.ReadChunkAsync(chunk, plain.Memory, cancellationToken)).Select(each => each.Blob?.Object).OfType<ObjectReference>());
        }
    }

    private async Task<bool> IsIntactAsync(string area, ObjectReference reference, bool mustRead, Func<Task> read)
    {
        if (!_present.Contains((area, reference.Run), reference.Number))
        {
            return false;
        }

        try
        {
            var isChosen = new SplitMix64(_seed ^ ((ulong)reference.Number << 32) ^ reference.Checksum).NextUInt64() % _stride == 0;
            await (mustRead || isChosen ? read() : Task.CompletedTask);
            return true;
        }
        catch (StoreException damage) when (damage.Code == ErrorCode.BackupDamaged)
        {
            MayHaveMissedDamage = _stride > 1;
            return false;
        }
    }
}
