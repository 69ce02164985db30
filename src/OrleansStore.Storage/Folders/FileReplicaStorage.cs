using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Storage.Folders;

/// <summary>The replica storage of one datacenter on local files: one log for all buckets, and snapshot files.</summary>
public sealed class FileReplicaStorage : IReplicaStorage
{
    private readonly string _folder;
    private readonly WriteAheadLog _log;
    private readonly FileSnapshotStore _snapshots;
    private readonly StorageOptions _options;
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, FileReplicaLog> _writers = [];
    private readonly MonotonicTime _openedAt;
    private ulong _lastEpoch;

    // Every refused write reports the shortage, so the files are summed only once for each measurement.
    private volatile Tuple<SpaceReport, string>? _shortage;

    private FileReplicaStorage(
        string folder, StoreIdentity identity, WriteAheadLog log, FileSnapshotStore snapshots, StorageOptions options, MonotonicTime openedAt)
    {
        _folder = folder;
        _openedAt = openedAt;
        Identity = identity;
        _log = log;
        _snapshots = snapshots;
        _options = options;
    }

    /// <inheritdoc/>
    public StoreIdentity Identity { get; }

    /// <inheritdoc/>
    public ISnapshotStore Snapshots => _snapshots;

    /// <inheritdoc/>
    public StoreException? Failure => _log.Failure;

    /// <inheritdoc/>
    public string? Impediment => _log.Impediment;

    /// <inheritdoc/>
    public DiskSpaceState Space => Account.State;

    /// <inheritdoc/>
    public string? Shortage
    {
        get
        {
            var space = Account.Report;
            return space.State == DiskSpaceState.Ample ? null
                : space.Inodes.Available < space.Inodes.LogReserve
                    ? $"the disk of {_folder} has {space.Inodes.Available} free inodes, but {space.Inodes.LogReserve} must stay free"
                : (_shortage is { } known && known.Item1 == space ? known : _shortage = new(space, DescribeShortage(space))).Item2;
        }
    }

    /// <inheritdoc/>
    public StorageStatistics Statistics => _log.Statistics with { AssuredBallastBytes = Account.Ballast?.AssuredBytes ?? 0 };

    /// <summary>The incomplete, unacknowledged batch that recovery truncated from the log; null if there was none.</summary>
    public TornTail? TornTail => _log.TornTail;

    /// <summary>The operations on the keys; null if the storage is not encrypted.</summary>
    internal StorageEncryption? Encryption { get; private set; }

    ITableStore? IReplicaStorage.Tables => Tables;

    /// <summary>Null if the file system cannot read synchronously.</summary>
    internal TableStore? Tables { get; private init; }

    internal FolderScrub Scrub { get; private init; } = null!;

    SpaceAccount IReplicaStorage.Account => Account;

    internal SpaceAccount Account { get; private init; } = null!;

    /// <summary>Recovers the data in a folder. On completion, all recovered data is durable.</summary>
    /// <param name="folder">The folder, which must have an identity and must outlive the storage.</param>
    /// <param name="options">The storage limits.</param>
    /// <param name="scheduler">Runs the group-commit loop, which blocks on writes and syncs of local files. In production, this is a
    /// <see cref="DedicatedThreadScheduler"/> that outlives the storage.</param>
    /// <param name="time">Paces the idle seal and the check of free space.</param>
    /// <param name="completions">Receives the completions of appends.</param>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    /// <exception cref="InvalidOperationException">The folder was not initialised.</exception>
    /// <exception cref="CorruptionException">A file is damaged or missing. The exception names the file and the offset.</exception>
    /// <exception cref="StoreException">A file belongs to another store, or has a newer format.</exception>
    /// <exception cref="MasterKeyException">The folder is encrypted, but no master key was given.</exception>
    /// <exception cref="IOException">An IO operation failed.</exception>
    public static async ValueTask<FileReplicaStorage> OpenAsync(
        DataFolder folder, StorageOptions options, TaskScheduler scheduler, TimeProvider time, ILogCompletions completions)
    {
        ArgumentNullException.ThrowIfNull(folder);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(scheduler);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(completions);
        options.Validate();
        options = options.FittedTo((await folder.Files.GetSpaceAsync(folder.Path)).TotalBytes);
        var identity = folder.Identity ?? throw new InvalidOperationException($"The data folder {folder.Path} was not initialised.");

        var keyring = await folder.StartEncryptingAsync(identity);
        var (segments, snapshotFiles) = keyring is null ? default : (new LogEncryption(keyring), new EncryptedFileSystem(folder.Files, keyring));
        var space = new SpaceAccount(folder.Files, folder.LogDirectory, options, time, folder.Ballast) { ReplacementBytes = () => folder.ReplacementBytes };
        var log = await WriteAheadLog.OpenAsync(
            new LogEnvironment(folder.Files, folder.LogDirectory, identity, options, scheduler, time, completions, segments), space);
        TableStore? tables = null;
        try
        {
            var snapshots = await FileSnapshotStore.OpenAsync(snapshotFiles ?? folder.Files, folder.SnapshotDirectory, identity.StoreId, log, space);
            var tableFiles = folder.Files is IBlockingFileSystem blocking ? new TableFiles(blocking, snapshots, space) : null;
            var openFiles = folder.IsLocal ? TableOptions.LocalFiles : null;
            tables = tableFiles is null ? null : new TableStore(tableFiles, identity, keyring, options.Tables, time, openFiles);
            var storage = new FileReplicaStorage(folder.Path, identity, log, snapshots, options, new MonotonicTime(time.GetElapsedTime(0).Ticks))
            {
                Scrub = new FolderScrub(folder.Files, snapshotFiles ?? folder.Files, identity, log, snapshots, tables),
                Tables = tables,
                Account = space,
            };
            storage.RequireSnapshots();
            await storage.RemoveOrphanedSnapshotsAsync();
            await (tableFiles?.StartAsync(tables!) ?? default);
            if (keyring is not null)
            {
                snapshotFiles!.EndInventory();
                storage.Encryption = new StorageEncryption(
                    keyring, new EncryptedFolderData(folder, keyring, log, segments!, snapshots, snapshotFiles, tables, space));
            }

            return storage;
        }
        catch
        {
            tables?.Close();
            await log.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask<DiskSpaceState> CheckSpaceAsync() => Account.AdjustBallastAsync();

    /// <inheritdoc/>
    public IReadOnlyList<BucketSummary> ListBuckets() => _log.ListBuckets();

    /// <inheritdoc/>
    public ValueTask RefreshAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<OpenedReplica> OpenAsync(BucketId bucket, CancellationToken cancellationToken) => OpenAsync(bucket, maxLogBytes: null, cancellationToken);

    ValueTask<OpenedReplica> IReplicaStorage.OpenRecentAsync(BucketId bucket, long maxLogBytes, CancellationToken cancellationToken) =>
        OpenAsync(bucket, maxLogBytes, cancellationToken);

    private async ValueTask<OpenedReplica> OpenAsync(BucketId bucket, long? maxLogBytes, CancellationToken cancellationToken)
    {
        FileReplicaLog writer;
        lock (_gate)
        {
            if (_writers.TryGetValue(bucket, out var previous))
            {
                previous.Close();
            }

            writer = new FileReplicaLog(_log, _snapshots, _options, bucket, new WriterEpoch(++_lastEpoch), _openedAt);
            _writers[bucket] = writer;
        }

        // Do not use Task.WaitAsync: with a token, it continues on the thread pool, which breaks the deterministic order of a simulation. Flushing local files
        // does not take long.
        cancellationToken.ThrowIfCancellationRequested();
        await _log.FlushAsync(bucket, append: null);
        var first = maxLogBytes is null ? LogIndex.None : LogState.FirstNeededWith(_snapshots.Newest(bucket));
        var state = await _log.LoadAsync(bucket, first, maxLogBytes ?? long.MaxValue, cancellationToken);
        if (_snapshots.Newest(bucket) is { } snapshot)
        {
            state = state with { Snapshot = snapshot };
            if (!await SnapshotInstallation.AgreesAsync(state, snapshot.Metadata, writer, cancellationToken))
            {
                state = await InstallAsync(bucket, state, snapshot.Metadata);
            }
        }

        writer.Start(state);
        return new OpenedReplica(writer, state, writer);
    }

    /// <summary>
    /// Writes all queued appends, closes all files and stops all writers. The folder stays locked. A clean close records the end of the log, so that later
    /// damage cannot be mistaken for a torn tail.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        Tables?.Close();
        await _log.DisposeAsync();
        _snapshots.Dispose();
    }

    /// <summary>Completes a snapshot installation that crashed after the snapshot was stored and before the log was reset.</summary>
    private async ValueTask<LogState> InstallAsync(BucketId bucket, LogState state, SnapshotMetadata snapshot)
    {
        var hardState = SnapshotInstallation.Raise(state.HardState, snapshot);
        await _log.FlushAsync(bucket, new LogAppend { HardState = hardState, InstalledSnapshot = snapshot.LastEntry });
        return state with { HardState = hardState, CompactedTo = snapshot.LastEntry, Entries = [], UnreadLast = null };
    }

    /// <summary>
    /// Completes bucket removals that a crash interrupted. Also deletes a snapshot received for a bucket that has no log, because it was never acknowledged.
    /// </summary>
    private async ValueTask RemoveOrphanedSnapshotsAsync()
    {
        var known = _log.ListBuckets().Select(summary => summary.Bucket).ToHashSet();
        foreach (var bucket in _snapshots.ListBuckets().Where(bucket => !known.Contains(bucket)))
        {
            await _snapshots.RemoveAsync(bucket);
        }
    }

    private string DescribeShortage(SpaceReport space)
    {
        var (log, records) = (Statistics.LogBytes, _snapshots.ListBuckets().Sum(bucket => _snapshots.Newest(bucket)?.SizeBytes ?? 0));
        records += Tables?.Statistics.DiskBytes ?? 0;
        var others = Math.Max(0, space.VolumeBytes - space.AvailableBytes - space.BallastBytes - records - log);
        return $"the disk of {_folder} has {ByteText.Of(space.AvailableBytes)} free, but {ByteText.Of(space.ReserveBytes)} must stay free "
            + (space.RewriteBytes > 0 ? "(more than --disk-reserve, to rewrite the largest bucket)" : "(--disk-reserve)")
            + $"; records and their history take {ByteText.Of(records)}, the log {ByteText.Of(log)}, and files and other programs {ByteText.Of(others)}";
    }

    private void RequireSnapshots()
    {
        foreach (var bucket in _log.ListBuckets())
        {
            var covered = _snapshots.Newest(bucket.Bucket)?.Metadata.Index ?? LogIndex.None;
            if (covered < bucket.CompactedTo.Index)
            {
                throw new CorruptionException(
                    _snapshots.DirectoryOf(bucket.Bucket), 0,
                    $"a snapshot of bucket {bucket.Bucket} at index {bucket.CompactedTo.Index} or above", $"{covered} at most");
            }
        }
    }
}
