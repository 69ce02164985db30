using System.Runtime.CompilerServices;
using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Cuts;
using OrleansStore.Buckets.Restores;

namespace OrleansStore.Backup.Restores;

/// <summary>The part of a backup's keyspace that a restore loads. <see cref="ReadAsync"/> reads and checks every byte of it.</summary>
internal sealed class VerifiedKeyspace(BackupReader reader, BackupKeyspace source, RestoreSpec spec)
{
    private const int ParallelReads = 4;
    private const string Advice = "Add --skip-damaged to restore everything that is intact";

    private readonly Lock _gate = new();
    private readonly List<StoreRecord> _systemRecords = [];
    private readonly List<BackupFile> _files = [];
    private readonly List<StoreKey> _incompleteFiles = [];
    private readonly SortedSet<(uint Bucket, int Index)> _damagedChunks = [];

    /// <summary>The highest revision that any of its buckets had.</summary>
    public Revision Highest { get; private set; } = new(source.Buckets.Max(static bucket => bucket.Position.Revision));

    /// <summary>The number of records and files that will be loaded, including those that have expired.</summary>
    public long Records { get; private set; }

    /// <summary>The users, roles and credentials.</summary>
    public IReadOnlyList<StoreRecord> SystemRecords => _systemRecords;

    /// <summary>The files that have blocks.</summary>
    public IReadOnlyList<BackupFile> Files => _files;

    /// <summary>The names of the files that are left out, because the backup lacks an intact block of theirs.</summary>
    public IReadOnlyList<StoreKey> IncompleteFiles => _incompleteFiles;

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
        var index = new FileIndex();
        await Workers.ForEachAsync(source.Buckets, ParallelReads, ReadBucketAsync, cancellationToken);
        if (Highest.Value > RestoreRules.MaxRevision)
        {
            throw Refuse($"it has the revision {Highest}, which no store can have made");
        }

        FindFiles(index);
        await Workers.ForEachAsync(_files, ParallelReads, CheckFileAsync, cancellationToken);
        var incomplete = _incompleteFiles.ToHashSet();
        Records -= _files.RemoveAll(file => incomplete.Contains(file.Name.Key));

        async Task ReadBucketAsync(BackupBucket bucket, CancellationToken token)
        {
            foreach (var (i, chunk) in bucket.Chunks.Index())
            {
                await CheckAsync(async () => Take(await ReadChunkAsync(bucket, i, token), index), skip: () => _damagedChunks.Add((bucket.Number, i)));
                count(chunk.Records);
            }
        }
    }

    /// <summary>Reads the selected records of a bucket again, without the chunks that were found to be damaged.</summary>
    public async IAsyncEnumerable<List<BackupRecord>> ReadSelectedAsync(BackupBucket bucket, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var i in Enumerable.Range(0, bucket.Chunks.Count).Where(i => !_damagedChunks.Contains((bucket.Number, i))))
        {
            yield return await ReadChunkAsync(bucket, i, cancellationToken);
        }
    }

    private static string DescribeChunk(BackupBucket bucket, int index) =>
        $"{bucket.Chunks[index].Records} records or files of bucket {bucket.Number}, from '{bucket.Chunks[index].GetFirstKey()}' "
        + (index + 1 < bucket.Chunks.Count ? $"to before '{bucket.Chunks[index + 1].GetFirstKey()}'," : "to its end,");

    private async Task<List<BackupRecord>> ReadChunkAsync(BackupBucket bucket, int index, CancellationToken cancellationToken) =>
        (await reader.ReadChunkAsync(bucket, index, cancellationToken)).FindAll(each => spec.Selects(each.Record.Key));

    private Task CheckFileAsync(BackupFile file, CancellationToken cancellationToken) => CheckAsync(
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
        skip: () => _incompleteFiles.Add(file.Name.Key));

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

    private void Take(List<BackupRecord> chunk, FileIndex index)
    {
        lock (_gate)
        {
            foreach (var (record, blob) in chunk)
            {
                Highest = new Revision(Math.Max(Highest.Value, Math.Max(record.ModifyRevision.Value, record.Version)));
                if (record.Key.Namespace == NamespaceId.System)
                {
                    _systemRecords.Add(record);
                }
                else if (FileIndex.Takes(record))
                {
                    index.Add(record, blob);
                }
                else
                {
                    Records++;
                }
            }
        }
    }

    private void FindFiles(FileIndex index)
    {
        // A partial backup has said what it lacks. It still must not replace a keyspace unasked, because that may have the only copies.
        var mayLackFiles = spec.SkipsDamaged || (reader.Manifest.Summary.IsPartial ? !spec.Replaces : !reader.Manifest.Summary.HasCut);
        foreach (var name in index.Names)
        {
            if (index.Find(name) is { } file)
            {
                _files.Add(file);
                Records++;
            }
            else
            {
                _incompleteFiles.Add(mayLackFiles ? name.Key : throw Refuse($"the file '{name.Key.GetText()}' lacks blocks. {Advice}"));
            }
        }
    }
}
