using OrleansStore.Consensus;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Snapshots;

/// <summary>
/// Stores snapshots as files. Each is written under a temporary name, synced and renamed, and then its directory is synced, so that a final name never refers
/// to a partial snapshot.
/// </summary>
internal sealed partial class FileSnapshotStore : ISnapshotStore, ISnapshotStaging, IDisposable
{
    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly StoreId _storeId;
    private readonly WriteAheadLog _log;
    private readonly SpaceAccount _space;
    private readonly BucketDirectories _directories;

    // Allows one switch at a time, because two snapshots of a bucket may have the same revision and so the same file name.
    private readonly SemaphoreSlim _switching = new(1, 1);

    // Guards the fields below. Invariant: every listed snapshot is durable, including its name, and each list is sorted by index.
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, List<SnapshotDescriptor>> _snapshots = [];
    private readonly Dictionary<BucketId, SnapshotReceiver> _receivers = [];
    private StoreException? _failure;
    private List<(BucketId Bucket, List<TableName> Names)> _foundTables = [];
    private long _lastTemporary;

    /// <summary>Creates the store. <see cref="OpenAsync(IFileSystem, string, StoreId, WriteAheadLog, SpaceAccount)"/> also loads the snapshots.</summary>
    private FileSnapshotStore(IFileSystem files, string directory, StoreId storeId, WriteAheadLog log, SpaceAccount space)
    {
        _files = files;
        _directory = directory;
        _storeId = storeId;
        _log = log;
        _space = space;
        _directories = new BucketDirectories(files, SyncDirectoryAsync);
    }

    /// <summary>Raised with the mark of a bucket's newest snapshot, or 0, once a switch or a removal is durable. Calls do not overlap.</summary>
    public event Action<BucketId, ulong>? MarkCommitted;

    /// <inheritdoc/>
    public SnapshotDescriptor? Newest(BucketId bucket)
    {
        lock (_gate)
        {
            return _snapshots.TryGetValue(bucket, out var list) ? list[^1] : null;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<SnapshotDescriptor> List(BucketId bucket)
    {
        lock (_gate)
        {
            return _snapshots.TryGetValue(bucket, out var list) ? [.. list] : [];
        }
    }

    /// <inheritdoc/>
    public bool HasRoomFor(long bytes) => bytes <= _space.SpaceFor(SpaceUse.Snapshot);

    /// <summary>The buckets that have a durable snapshot, ordered by id.</summary>
    internal List<BucketId> ListBuckets()
    {
        lock (_gate)
        {
            return [.. _snapshots.Keys.Order()];
        }
    }

    /// <inheritdoc/>
    public ValueTask<ISnapshotWriter> CreateAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        CreateAsync(bucket, revision, metadata, expectedBytes: 0, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ISnapshotWriter> CreateAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, long expectedBytes, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        cancellationToken.ThrowIfCancellationRequested();
        return CreateAsync(bucket, revision, metadata, expectedBytes, SpaceUse.Snapshot);
    }

    /// <inheritdoc/>
    public ValueTask<ISnapshotWriter> CreateAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, long expectedBytes, SpaceUse use) =>
        CreateAsync(bucket, revision, metadata, tableMark: 0, expectedBytes, use);

    internal async ValueTask<ISnapshotWriter> CreateAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, ulong tableMark, long expectedBytes, SpaceUse use)
    {
        var header = new SnapshotHeader(_storeId, bucket, revision, metadata, tableMark);
        return new SnapshotWriter(this, await CreateTemporaryAsync(bucket, revision, expectedBytes, use), header, expectedBytes);
    }

    internal ValueTask<IFile> CreateTemporaryAsync(BucketId bucket, Revision revision, long expectedBytes, SpaceUse use)
    {
        var number = Interlocked.Increment(ref _lastTemporary);
        var path = FilePath.Join(DirectoryOf(bucket), $"{SnapshotNames.OfSnapshot(revision)}.{number}{SnapshotNames.TemporarySuffix}");
        return CreateStagedAsync(_files, bucket, path, expectedBytes, use);
    }

    /// <summary>Reserves space for a snapshot or a table, and creates its staged file. Tables encrypt their own blocks, so they pass the raw files.</summary>
    /// <remarks>A file starts only if all of it fits, because a partial one would only take space that the log needs.</remarks>
    internal async ValueTask<IFile> CreateStagedAsync(IFileSystem files, BucketId bucket, string path, long expectedBytes, SpaceUse use)
    {
        var space = await GuardReadAsync(() => _space.ReserveAsync(use, expectedBytes));
        try
        {
            var file = await GuardWriteAsync(() => _directories.UseAsync(DirectoryOf(bucket), () => files.OpenAsync(path, FileOpenMode.Create)));
            return new StagedFile(file, space);
        }
        catch
        {
            space.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ISnapshotReader> OpenAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var path = PathOf(snapshot);
        IFile file;
        try
        {
            file = await GuardReadAsync(() => _files.OpenAsync(path, FileOpenMode.Read));
        }
        catch (StoreException exception) when (exception.InnerException is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Deleted(snapshot, exception);
        }

        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            await VerifyAsync(file, snapshot);
            var scanner = new SnapshotScanner(file, _storeId, snapshot.SizeBytes);
            await GuardReadAsync(scanner.ReadHeaderAsync);
            return new SnapshotReader(file, snapshot, scanner);
        }
        catch (CorruptionException damage)
        {
            await file.DisposeAsync();
            if (await IsReplacedAsync(snapshot))
            {
                throw Deleted(snapshot, damage);
            }

            throw;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether a newer snapshot of the bucket has replaced this one. Snapshots with the same revision have the same file name.</summary>
    internal async ValueTask<bool> IsReplacedAsync(SnapshotDescriptor snapshot)
    {
        // Wait for any switch in progress, because a newer snapshot may be renamed but not yet registered.
        await _switching.WaitAsync();
        _switching.Release();
        return Newest(snapshot.Bucket) is { } newest && (newest.Replaces(snapshot) || newest.TableMark > snapshot.TableMark);
    }

    /// <inheritdoc/>
    public ValueTask<ISnapshotReceiver> ReceiveAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        cancellationToken.ThrowIfCancellationRequested();
        return ReceiveAsync(snapshot, SpaceUse.Snapshot);
    }

    /// <inheritdoc/>
    public async ValueTask<ISnapshotReceiver> ReceiveAsync(SnapshotDescriptor snapshot, SpaceUse use)
    {
        SnapshotReceiver? previous;
        lock (_gate)
        {
            _receivers.Remove(snapshot.Bucket, out previous);
        }

        if (previous is not null)
        {
            await previous.DisposeAsync();
        }

        var receiver = await StageAsync(snapshot, use);
        lock (_gate)
        {
            _receivers[snapshot.Bucket] = receiver;
        }

        return receiver;
    }

    /// <inheritdoc/>
    public async ValueTask RemoveAsync(BucketId bucket)
    {
        SnapshotReceiver? receiver;
        lock (_gate)
        {
            _receivers.Remove(bucket, out receiver);
        }

        if (receiver is not null)
        {
            await receiver.DisposeAsync();
        }

        // A switch in the meantime would register a snapshot whose file is then deleted, and the scrub would report that as lost data.
        await _switching.WaitAsync();
        try
        {
            lock (_gate)
            {
                _snapshots.Remove(bucket);
            }

            await DeleteFilesAsync(bucket);
            MarkCommitted?.Invoke(bucket, 0);
            PublishLargestSize();
        }
        finally
        {
            _switching.Release();
        }

        await RemoveDirectoryIfUnusedAsync(bucket);
    }

    /// <summary>Makes the deletions in the directory of a bucket durable, even if it is being removed.</summary>
    internal ValueTask SyncDeletionsAsync(string directory) => _directories.SyncAsync(directory);

    public void Dispose() => _switching.Dispose();

    private async ValueTask RemoveDirectoryIfUnusedAsync(BucketId bucket) =>
        await (Newest(bucket) is null ? GuardWriteAsync(() => _directories.TryRemoveAsync(DirectoryOf(bucket))) : default);

    private void PublishLargestSize()
    {
        lock (_gate)
        {
            _space.SetLargest(snapshotBytes: _snapshots.Values.Max(static list => (long?)list[^1].SizeBytes) ?? 0);
        }
    }

    private ValueTask<bool> DeleteFilesAsync(BucketId bucket) =>
        GuardWriteAsync(async () =>
        {
            var directory = DirectoryOf(bucket);
            var names = await _files.ListAsync(directory);

            // Readers may have pinned the tables, so the table store deletes those.
            foreach (var name in names.Where(static name => !name.Contains(TableName.Extension, StringComparison.Ordinal)))
            {
                await _files.DeleteAsync(FilePath.Join(directory, name));
            }

            if (names.Count > 0)
            {
                await _directories.SyncAsync(directory);
            }

            return true;
        });

    private static StoreException Deleted(SnapshotDescriptor snapshot, Exception? inner) => new(
        ErrorCode.NotFound, $"The snapshot of bucket {snapshot.Bucket} at revision {snapshot.Revision} was deleted.", isTransient: true, inner);

    internal string PathOf(SnapshotDescriptor snapshot) => FilePath.Join(DirectoryOf(snapshot.Bucket), SnapshotNames.OfSnapshot(snapshot.Revision));

    internal string DirectoryOf(BucketId bucket) => FilePath.Join(_directory, SnapshotNames.OfBucket(bucket));
}
