using OrleansStore.Storage.Files;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Snapshots;

/// <content>Scans the snapshot folder at startup and when an incoming transfer resumes.</content>
internal sealed partial class FileSnapshotStore
{
    /// <summary>Finds the existing snapshots and removes files left over from earlier runs.</summary>
    /// <remarks>
    /// Only the header and footer of each snapshot are checked here. The content is verified when the snapshot is opened, so that startup does not read every
    /// byte of every bucket.
    /// </remarks>
    /// <exception cref="CorruptionException">A header or footer is damaged.</exception>
    /// <exception cref="StoreException">A snapshot belongs to another store or has a newer format.</exception>
    public static async ValueTask<FileSnapshotStore> OpenAsync(IFileSystem files, string directory, StoreId storeId, WriteAheadLog log, SpaceAccount space)
    {
        var store = new FileSnapshotStore(files, directory, storeId, log, space);
        foreach (var name in await files.ListAsync(directory))
        {
            if (SnapshotNames.TryParseBucket(name, out var bucket))
            {
                await store.OpenBucketAsync(bucket);
            }
        }

        await files.SyncDirectoryAsync(directory);
        store.PublishLargestSize();
        return store;
    }

    /// <summary>Returns, once, the tables that each bucket had at the start. A bucket whose snapshot has lost all its tables has an empty list.</summary>
    public List<(BucketId Bucket, List<TableName> Names)> TakeFoundTables() => Interlocked.Exchange(ref _foundTables, []);

    private async ValueTask OpenBucketAsync(BucketId bucket)
    {
        var directory = DirectoryOf(bucket);
        List<SnapshotDescriptor> found = [];
        List<TableName> tables = [];
        foreach (var name in await _files.ListAsync(directory))
        {
            if (name.EndsWith(SnapshotNames.TemporarySuffix, StringComparison.Ordinal))
            {
                await _files.DeleteAsync(FilePath.Join(directory, name));
            }
            else if (name.EndsWith(SnapshotNames.Extension, StringComparison.Ordinal))
            {
                found.Add(await DescribeAsync(bucket, directory, name));
            }
            else if (TableName.Parse(bucket, name) is { } table)
            {
                tables.Add(table);
            }
        }

        // A directory entry created by a crashed process may exist only in the cache. Sync it, because the log may be compacted based on this snapshot.
        await _files.SyncDirectoryAsync(directory);
        _directories.Add(directory);

        // At the same index, the log-only snapshot is the newer one. It has the lower revision.
        found.Sort(static (left, right) => (left.Metadata.Index, right.Revision).CompareTo((right.Metadata.Index, left.Revision)));
        if (found.Count > 0)
        {
            _snapshots[bucket] = [found[^1]];
            await DeleteAsync(directory, found[..^1]);
        }

        if (tables.Count > 0 || found is [.., { TableMark: > 0 }])
        {
            _foundTables.Add((bucket, tables));
        }

        await RemoveStaleReceptionAsync(bucket, directory);
        await (found.Count == 0 ? _directories.TryRemoveAsync(directory) : default);
    }

    private async ValueTask<SnapshotDescriptor> DescribeAsync(BucketId bucket, string directory, string name)
    {
        var path = FilePath.Join(directory, name);
        await using var file = await _files.OpenAsync(path, FileOpenMode.Read);
        var length = await file.GetLengthAsync();
        var header = await new SnapshotScanner(file, _storeId, length).ReadEndsAsync();
        if (header.Bucket != bucket || SnapshotNames.OfSnapshot(header.Revision) != name)
        {
            throw new CorruptionException(
                path, 0, $"a snapshot of bucket {bucket} named after its revision", $"one of bucket {header.Bucket} at revision {header.Revision}");
        }

        return header.Describe(length);
    }

    /// <summary>Removes a partially received snapshot if a stored snapshot supersedes it or its header is incomplete.</summary>
    private async ValueTask RemoveStaleReceptionAsync(BucketId bucket, string directory)
    {
        foreach (var name in await _files.ListAsync(directory))
        {
            if (!name.EndsWith(SnapshotNames.IncomingSuffix, StringComparison.Ordinal))
            {
                continue;
            }

            var path = FilePath.Join(directory, name);
            if (await ReadStagedHeaderAsync(path) is not { } staged || Newest(bucket) is { } newest && newest.Metadata.Index >= staged.Metadata.Index)
            {
                await _files.DeleteAsync(path);
            }
        }
    }

    private async ValueTask<SnapshotHeader?> ReadStagedHeaderAsync(string path)
    {
        await using var file = await _files.OpenAsync(path, FileOpenMode.Read);
        try
        {
            return await new SnapshotScanner(file, _storeId, await file.GetLengthAsync()).ReadHeaderAsync();
        }
        catch (Exception exception) when (exception is CorruptionException or StoreException)
        {
            // The file was never synced or used, so any damage only means that the transfer starts again.
            return null;
        }
    }

    private async ValueTask<SnapshotReceiver> StageAsync(SnapshotDescriptor snapshot, SpaceUse use)
    {
        var wanted = SnapshotNames.OfSnapshot(snapshot.Revision) + SnapshotNames.IncomingSuffix;
        var (file, received) = await GuardWriteAsync(() => _directories.UseAsync(DirectoryOf(snapshot.Bucket), () => OpenStagedAsync(snapshot, wanted)));
        try
        {
            var space = await GuardReadAsync(() => _space.ReserveAsync(use, snapshot.SizeBytes - received));
            return new SnapshotReceiver(this, new StagedFile(file, space), snapshot, received);
        }
        catch
        {
            // Discard the partial file, because it occupies space that is needed to reclaim more.
            await DiscardAsync(file);
            throw;
        }
    }

    private async ValueTask<(IFile File, long Received)> OpenStagedAsync(SnapshotDescriptor snapshot, string wanted)
    {
        var directory = DirectoryOf(snapshot.Bucket);
        var exists = false;
        foreach (var name in await _files.ListAsync(directory))
        {
            exists |= name == wanted;
            if (name != wanted && name.EndsWith(SnapshotNames.IncomingSuffix, StringComparison.Ordinal))
            {
                await _files.DeleteAsync(FilePath.Join(directory, name));
            }
        }

        var file = await _files.OpenAsync(FilePath.Join(directory, wanted), exists ? FileOpenMode.ReadWrite : FileOpenMode.Create);
        var received = exists ? await SnapshotVerification.SoundPrefixAsync(file, _storeId, snapshot) : 0;
        await file.SetLengthAsync(received);
        return (file, received);
    }
}
