using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Snapshots;

/// <content>Turns a temporary file into a durable snapshot.</content>
internal sealed partial class FileSnapshotStore
{
    /// <inheritdoc/>
    public async ValueTask WriteAsync(IFile file, long position, ReadOnlyMemory<byte> bytes)
    {
        ThrowIfFailed();
        await GuardWriteAsync(async () =>
        {
            await file.WriteAsync(position, bytes);
            return true;
        });
    }

    /// <inheritdoc/>
    public async ValueTask DiscardAsync(IFile file)
    {
        await file.DisposeAsync();
        try
        {
            await _files.DeleteAsync(file.Path);
        }
        catch (IOException)
        {
            // Nothing refers to the file, and it is removed when the folder is next opened.
        }
    }

    /// <inheritdoc/>
    public async ValueTask VerifyAsync(IFile file, SnapshotDescriptor expected) => await GuardReadAsync(async () =>
    {
        await SnapshotVerification.VerifyAsync(file, _storeId, expected);
        return true;
    });

    /// <inheritdoc/>
    public async ValueTask<SnapshotDescriptor> SwitchAsync(IFile file, SnapshotDescriptor snapshot)
    {
        await _switching.WaitAsync();
        try
        {
            ThrowIfFailed();
            if (Newest(snapshot.Bucket) is { } newest && !snapshot.Replaces(newest))
            {
                await DiscardAsync(file);
                return newest;
            }

            await MakeDurableAsync(file, PathOf(snapshot));
            var older = Register(snapshot);
            MarkCommitted?.Invoke(snapshot.Bucket, snapshot.TableMark);
            await DeleteAsync(DirectoryOf(snapshot.Bucket), older);
            PublishLargestSize();
            return snapshot;
        }
        catch
        {
            await DiscardAsync(file);
            throw;
        }
        finally
        {
            _switching.Release();
        }
    }

    /// <summary>Replaces the file of a snapshot with a staged copy, unless the snapshot has been replaced or removed.</summary>
    internal async ValueTask ReplaceIfNewestAsync(IFile copy, SnapshotDescriptor snapshot)
    {
        await _switching.WaitAsync();
        try
        {
            ThrowIfFailed();
            if (Newest(snapshot.Bucket) == snapshot)
            {
                await MakeDurableAsync(copy, PathOf(snapshot));
            }
        }
        finally
        {
            _switching.Release();
        }
    }

    /// <summary>Deletes a file that meets a condition, unless it is the newest snapshot of its bucket. No switch runs in the meantime.</summary>
    /// <returns>The newest snapshot, if the file is that snapshot and meets the condition.</returns>
    internal async ValueTask<SnapshotDescriptor?> DeleteUnlessNewestAsync(BucketId bucket, string path, Func<bool> condition)
    {
        await _switching.WaitAsync();
        try
        {
            ThrowIfFailed();
            if (!condition())
            {
                return null;
            }

            if (Newest(bucket) is { } newest && path == FilePath.Join(DirectoryOf(bucket), SnapshotNames.OfSnapshot(newest.Revision)))
            {
                return newest;
            }

            await _files.DeleteAsync(path);
            return null;
        }
        finally
        {
            _switching.Release();
        }
    }

    /// <summary>Deletes the file of a table. That is refused after a failed sync, because it is then unknown which snapshot is durable.</summary>
    internal async ValueTask DeleteTableAsync(BucketId bucket, string path) => await GuardWriteAsync(async () =>
    {
        ThrowIfFailed();
        await _files.DeleteAsync(path);
        await RemoveDirectoryIfUnusedAsync(bucket);
        return true;
    });

    internal static async ValueTask<T> GuardReadAsync<T>(Func<ValueTask<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw HandleShortage.IsReasonOf(exception)
                ? NoHandles(exception)
                : new StoreException(ErrorCode.StorageFailed, $"Reading a snapshot failed: {exception.Message}", isTransient: false, exception);
        }
    }

    internal static async ValueTask<T> GuardWriteAsync<T>(Func<ValueTask<T>> write)
    {
        try
        {
            return await write();
        }
        catch (DiskFullException exception)
        {
            throw new StoreException(ErrorCode.DiskFull, exception.Message, isTransient: true, exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new StoreException(ErrorCode.Unavailable, $"Writing a snapshot failed: {exception.Message}", isTransient: true, exception);
        }
    }

    private static StoreException NoHandles(Exception reason) =>
        new(ErrorCode.Unavailable, "No file could be opened for a snapshot: there are no file handles left.", isTransient: true, reason);

    /// <summary>Syncs the file, renames it, and syncs its directory, in that order (invariant "snapshot before truncation").</summary>
    internal async ValueTask MakeDurableAsync(IFile file, string path)
    {
        await GuardWriteAsync(async () =>
        {
            await ((StagedFile)file).FlushAsync();
            return true;
        });
        await SyncAsync(file);
        await file.DisposeAsync();
        await GuardWriteAsync(async () =>
        {
            await _files.RenameAsync(file.Path, path);
            return true;
        });

        // The rename may have replaced an older snapshot and cannot be undone. Keep retrying, so that the new snapshot gets registered.
        while (true)
        {
            try
            {
                await SyncDirectoryAsync(FilePath.Parent(path));
                return;
            }
            catch (StoreException reason) when (reason.InnerException is { } inner && HandleShortage.IsReasonOf(inner))
            {
                await _log.PauseAsync();
            }
        }
    }

    internal async ValueTask SyncAsync(IFile file) => await GuardSyncAsync(file.Path, file.SyncAsync);

    internal async ValueTask SyncDirectoryAsync(string directory) => await GuardSyncAsync(directory, () => _files.SyncDirectoryAsync(directory));

    private async ValueTask GuardSyncAsync(string path, Func<ValueTask> sync)
    {
        try
        {
            await sync();
        }
        catch (IOException exception) when (HandleShortage.IsReasonOf(exception))
        {
            // The directory could not be opened, so no sync was attempted and none has failed.
            throw NoHandles(exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var reason = new StoreException(ErrorCode.StorageFailed, $"The sync of {path} failed: {exception.Message}", isTransient: false, exception);
            lock (_gate)
            {
                _failure ??= reason;
            }

            _log.Poison(reason);
            throw reason;
        }
    }

    private void ThrowIfFailed()
    {
        lock (_gate)
        {
            if (_failure is not null)
            {
                throw _failure;
            }
        }
    }

    private List<SnapshotDescriptor> Register(SnapshotDescriptor snapshot)
    {
        lock (_gate)
        {
            List<SnapshotDescriptor> older = [];
            if (_snapshots.TryGetValue(snapshot.Bucket, out var list))
            {
                // An older snapshot with the same revision had the same file name, so the rename has already replaced it.
                older = [.. list.Where(old => old.Revision != snapshot.Revision)];
            }

            _snapshots[snapshot.Bucket] = [snapshot];
            return older;
        }
    }

    private async ValueTask DeleteAsync(string directory, List<SnapshotDescriptor> older)
    {
        foreach (var snapshot in older)
        {
            try
            {
                await _files.DeleteAsync(FilePath.Join(directory, SnapshotNames.OfSnapshot(snapshot.Revision)));
            }
            catch (IOException)
            {
                // Nothing refers to the file, and it is deleted when the folder is next opened.
            }
        }
    }
}
