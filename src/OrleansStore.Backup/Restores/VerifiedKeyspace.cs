using OrleansStore.Archive.Chunks;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Cuts;
using OrleansStore.Buckets.Restores;

namespace OrleansStore.Backup.Restores;

/// <summary>A keyspace of a backup of which every byte was read and checked.</summary>
internal sealed class VerifiedKeyspace
{
    private const int ParallelReads = 4;

    private readonly Lock _gate = new();
    private readonly List<StoreRecord> _systemRecords = [];
    private readonly List<BackupFile> _files = [];
    private readonly List<StoreKey> _incompleteFiles = [];

    private VerifiedKeyspace(Revision highest) => Highest = highest;

    /// <summary>The highest revision that any of its buckets had.</summary>
    public Revision Highest { get; private set; }

    /// <summary>The number of records and files that will be loaded, including those that have expired.</summary>
    public long Records { get; private set; }

    /// <summary>The users, roles and credentials.</summary>
    public IReadOnlyList<StoreRecord> SystemRecords => _systemRecords;

    /// <summary>The files that have blocks.</summary>
    public IReadOnlyList<BackupFile> Files => _files;

    /// <summary>The names of the files of which a rescue has not saved all blocks.</summary>
    public IReadOnlyList<StoreKey> IncompleteFiles => _incompleteFiles;

    /// <summary>Reads a keyspace.</summary>
    /// <param name="reader">The backup.</param>
    /// <param name="source">The keyspace.</param>
    /// <param name="count">Receives the number of records of each chunk. It is called concurrently.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <exception cref="StoreException">The backup is damaged or incomplete, or the target fails.</exception>
    public static async Task<VerifiedKeyspace> ReadAsync(BackupReader reader, BackupKeyspace source, Action<int> count, CancellationToken cancellationToken)
    {
        var (keyspace, index) = (new VerifiedKeyspace(new Revision(source.Buckets.Max(static bucket => bucket.Position.Revision))), new FileIndex());
        await Workers.ForEachAsync(source.Buckets, ParallelReads, ReadBucketAsync, cancellationToken);
        if (keyspace.Highest.Value > RestoreRules.MaxRevision)
        {
            throw Damage(reader, source, $"it has the revision {keyspace.Highest}, which no store can have made");
        }

        keyspace.FindFiles(index, reader, source);
        await Workers.ForEachAsync(keyspace.Files, ParallelReads, (file, token) => CheckFileAsync(reader, source, file, token), cancellationToken);
        return keyspace;

        async Task ReadBucketAsync(BackupBucket bucket, CancellationToken token)
        {
            await foreach (var chunk in reader.ReadAsync(bucket, token))
            {
                keyspace.Take(chunk, index);
                count(chunk.Count);
            }
        }
    }

    private static async Task CheckFileAsync(BackupReader reader, BackupKeyspace source, BackupFile file, CancellationToken cancellationToken)
    {
        var checksum = 0U;
        foreach (var blob in file.Blobs)
        {
            checksum = Castagnoli.Append(checksum, (await reader.ReadBlobAsync(blob, cancellationToken)).Span);
        }

        if (checksum != FileRecordLayout.Decode(file.Name).Crc32C)
        {
            throw Damage(reader, source, $"the bytes of the file '{file.Name.Key.GetText()}' do not have its checksum");
        }
    }

    private static StoreException Damage(BackupReader reader, BackupKeyspace source, string reason) =>
        new(ErrorCode.BackupDamaged, $"The keyspace {source.Name} of the backup {reader.Manifest.Summary.Id} cannot be restored: {reason}.");

    private void Take(IReadOnlyList<BackupRecord> chunk, FileIndex index)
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

    private void FindFiles(FileIndex index, BackupReader reader, BackupKeyspace source)
    {
        foreach (var name in index.Names)
        {
            if (index.Find(name) is { } file)
            {
                _files.Add(file);
                Records++;
            }
            else
            {
                _incompleteFiles.Add(reader.Manifest.Summary.HasCut ? throw Damage(reader, source, $"the file '{name.Key.GetText()}' lacks blocks") : name.Key);
            }
        }
    }
}
