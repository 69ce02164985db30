using System.Runtime.CompilerServices;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Cuts;
using OrleansStore.Buckets.Restores;

namespace OrleansStore.Backup.Restores;

/// <summary>The part of a backup's keyspace that a restore loads. <see cref="ReadAsync"/> reads and checks every byte of it.</summary>
internal sealed class VerifiedKeyspace(BackupReader reader, BackupKeyspace source, RestoreSpec spec)
{
    private const int ParallelReads = 4;
    private const int MaxNamedFiles = 900;
    private const int NameBatchBytes = 8 * 1024 * 1024;
    private const int BlobsPerBatch = 8192;
    private const string Advice = "Add --skip-damaged to restore everything that is intact";

    private readonly Lock _gate = new();
    private readonly VersionRules _versioning = reader.Manifest.Keyspaces.First(each => each.Name == source.Name).GetVersions();
    private readonly List<StoreRecord> _systemRecords = [];
    private readonly List<StoreKey> _incompleteFiles = [];
    private readonly SortedSet<(uint Bucket, int Index)> _damagedChunks = [];
    private readonly SortedSet<(uint Bucket, int Index)> _chunksWithNames = [];

    // The files that are left out, by their batch and their position in it.
    private readonly NumberSet<int> _skippedFiles = new();

    /// <summary>The highest revision that any of its buckets had.</summary>
    public Revision Highest { get; private set; } = new(source.Buckets.Max(static bucket => bucket.Position.Revision));

    /// <summary>The number of records and files that will be loaded, including those that have expired.</summary>
    public long Records { get; private set; }

    /// <summary>The size of the keys and values that will be loaded, without the blocks of files.</summary>
    public long RecordBytes { get; private set; }

    /// <summary>The number of S3 buckets whose lifecycle rules the restore pauses.</summary>
    public int PausedBuckets { get; private set; }

    /// <summary>The rules of the versioned directories from which a prefix selects something.</summary>
    public VersionRules SelectedVersioning { get; private set; }

    /// <summary>The users, roles and credentials.</summary>
    public IReadOnlyList<StoreRecord> SystemRecords => _systemRecords;

    /// <summary>The names of the first files that are left out, because the backup lacks an intact block of theirs.</summary>
    public IReadOnlyList<StoreKey> IncompleteFiles => _incompleteFiles;

    /// <summary>The number of files that are left out besides <see cref="IncompleteFiles"/>.</summary>
    public long FurtherIncompleteFiles => _skippedFiles.Count - _incompleteFiles.Count;

    /// <summary>Describes the records of each chunk that is left out.</summary>
    public IEnumerable<string> LostRanges => _damagedChunks.Select(each => DescribeChunk(source.Buckets[(int)each.Bucket], each.Index));

    /// <summary>The first damaged object that was found, even if it was skipped.</summary>
    public StoreException? Damage { get; private set; }

    /// <summary>Reads the keyspace.</summary>
    /// <param name="count">Receives the number of records of each chunk. It is called concurrently.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <exception cref="StoreException">The backup is damaged or incomplete, or the target fails.</exception>
    public async Task ReadAsync(Action<int> count, CancellationToken cancellationToken)
    {
        await Workers.ForEachAsync(source.Buckets, ParallelReads, ReadBucketAsync, cancellationToken);
        if (Highest.Value > RestoreRules.MaxRevision)
        {
            throw Refuse($"it has the revision {Highest}, which no store can have made");
        }

        await foreach (var (batch, files) in JoinFilesAsync(cancellationToken).Index())
        {
            await Workers.ForEachAsync(
                [.. files.Index()],
                ParallelReads,
                (each, token) => CheckFileAsync(each.Item.Name, each.Item.File, skip: () => SkipFile(batch, each.Index, each.Item.Name), token),
                cancellationToken);
        }

        async Task ReadBucketAsync(BackupBucket bucket, CancellationToken token)
        {
            var counted = 0L;
            for (var i = 0; i < BucketSlices.Of(bucket).Count; i++)
            {
                var place = (bucket.Number, i);
                await CheckAsync(async () => Take(await ReadAndCountAsync(place.i), place), skip: () => _damagedChunks.Add(place));
            }

            // These are the records of the slices that were left out.
            count((int)(bucket.Records - counted));

            async Task<List<BackupRecord>> ReadAndCountAsync(int slice)
            {
                var records = await reader.ReadSliceAsync(bucket, slice, token);
                counted += records.Count;
                count(records.Count);
                return Select(records);
            }
        }
    }

    /// <summary>Reads the selected records of a bucket again, without the chunks that were found to be damaged.</summary>
    public async IAsyncEnumerable<List<BackupRecord>> ReadSelectedAsync(BackupBucket bucket, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var i in Enumerable.Range(0, BucketSlices.Of(bucket).Count).Where(i => !_damagedChunks.Contains((bucket.Number, i))))
        {
            yield return await ReadChunkAsync(bucket, i, cancellationToken);
        }
    }

    /// <summary>Reads the selected files that have blocks again, in batches and without those that are left out.</summary>
    public IAsyncEnumerable<List<BackupFile>> ReadIntactFilesAsync(CancellationToken cancellationToken) => JoinFilesAsync(cancellationToken)
        .Select((files, batch) => files.Where((_, i) => !_skippedFiles.Contains(batch, i)).Select(static each => each.File!).ToList());

    private static string DescribeChunk(BackupBucket bucket, int index)
    {
        var starts = BucketSlices.Of(bucket).Starts;
        return $"{(bucket.Layers is null ? bucket.Chunks[index].Records : "any")} records or files of bucket {bucket.Number}, from '{starts[index]}' "
            + (index + 1 < starts.Count ? $"to before '{starts[index + 1]}'," : "to its end,");
    }

    private async Task<List<BackupRecord>> ReadChunkAsync(BackupBucket bucket, int index, CancellationToken cancellationToken) =>
        Select(await reader.ReadSliceAsync(bucket, index, cancellationToken));

    private List<BackupRecord> Select(List<BackupRecord> records) => records.FindAll(each => spec.Selects(each.Record.Key)).ConvertAll(LifecyclePause.Apply);

    // Chunks never change, so every call gives the same batches.
    private IAsyncEnumerable<List<(StoreKey Name, BackupFile? File)>> JoinFilesAsync(CancellationToken cancellationToken)
    {
        return new FileJoin(source.Buckets, ReadIntactAsync, NameBatchBytes).RunAsync(ReadNamesAsync(), cancellationToken)
            .InBatchesAsync(BlobsPerBatch, static each => 1 + (each.File?.Blobs.Count ?? 0));

        async Task<List<BackupRecord>> ReadIntactAsync(BackupBucket bucket, int index, CancellationToken token) =>
            _damagedChunks.Contains((bucket.Number, index)) ? [] : await ReadChunkAsync(bucket, index, token);

        async IAsyncEnumerable<StoreRecord> ReadNamesAsync()
        {
            foreach (var (bucket, index) in _chunksWithNames)
            {
                var chunk = await ReadChunkAsync(source.Buckets[(int)bucket], index, cancellationToken);
                foreach (var name in chunk.Select(static each => each.Record).Where(FileJoin.IsName))
                {
                    yield return name;
                }
            }
        }
    }

    private Task CheckFileAsync(StoreKey name, BackupFile? file, Action skip, CancellationToken cancellationToken)
    {
        if (file is not null)
        {
            return CheckBlobsAsync(file, skip, cancellationToken);
        }

        // A rescue has said what it may lack.
        if (!spec.SkipsDamaged && reader.Manifest.Summary.HasCut)
        {
            throw Refuse($"the file '{VersionKeys.NameOf(name).GetText()}' lacks blocks. {Advice}");
        }

        skip();
        return Task.CompletedTask;
    }

    private Task CheckBlobsAsync(BackupFile file, Action skip, CancellationToken cancellationToken) => CheckAsync(
        async () =>
        {
            var checksum = 0U;
            foreach (var blob in file.Blobs)
            {
                checksum = Castagnoli.Append(checksum, (await reader.ReadBlobAsync(blob, cancellationToken)).Span);
            }

            if (checksum != FileRecordLayout.Decode(file.Name).Crc32C)
            {
                // The message is stored in the target without encryption, so it must not name the file.
                throw Refuse("the bytes of a file do not have its checksum");
            }
        },
        skip);

    private async Task CheckAsync(Func<Task> read, Action skip)
    {
        try
        {
            await read();
        }
        catch (StoreException damage) when (damage.Code == ErrorCode.BackupDamaged)
        {
            lock (_gate)
            {
                Damage ??= damage;
                skip();
            }

            if (!spec.SkipsDamaged)
            {
                throw new StoreException(damage.Code, $"{damage.Message} {Advice}.", innerException: damage);
            }
        }
    }

    private StoreException Refuse(string reason) =>
        new(ErrorCode.BackupDamaged, $"The keyspace {source.Name} of the backup {spec.Backup} cannot be restored: {reason}.");

    private void SelectVersioning(StoreKey key)
    {
        if (!spec.Prefix.IsEmpty && key.Namespace.HoldsFiles && BucketMarker.Above(VersionKeys.NameOf(key).GetText()) is { } directory
            && _versioning.OfDirectory(directory) is { } rule && SelectedVersioning.OfDirectory(directory) is null)
        {
            SelectedVersioning = SelectedVersioning.With(directory, rule);
        }
    }

    private void Take(List<BackupRecord> chunk, (uint Bucket, int Index) place)
    {
        lock (_gate)
        {
            foreach (var (record, _) in chunk)
            {
                Highest = new Revision(Math.Max(Highest.Value, Math.Max(record.ModifyRevision.Value, record.Version)));
                RecordBytes += record.Key.Bytes.Length + record.Value.Length;
                PausedBuckets += LifecyclePause.HasRules(record) ? 1 : 0;
                SelectVersioning(record.Key);
                if (record.Key.Namespace == NamespaceId.System)
                {
                    _systemRecords.Add(record);
                }
                else if (FileJoin.IsName(record))
                {
                    _chunksWithNames.Add(place);
                    Records++;
                }
                else if (!FileJoin.Takes(record))
                {
                    Records++;
                }
            }
        }
    }

    private void SkipFile(int batch, int position, StoreKey name)
    {
        lock (_gate)
        {
            Records--;
            _skippedFiles.Add(batch, position);
            if (_incompleteFiles.Count < MaxNamedFiles)
            {
                _incompleteFiles.Add(VersionKeys.NameOf(name));
            }
        }
    }
}
