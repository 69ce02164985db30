using OrleansStore.Files.Copies;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>Creates the folders of a disk's shards, and knows which files in them are being written. Safe for concurrent use.</summary>
/// <remarks>Its asynchronous methods block, so they run inside the work of <see cref="FolderAccess"/>.</remarks>
internal sealed class FolderShards(FolderAccess access, DiskId disk)
{
    private readonly Lock _gate = new();

    // The folders whose own names this process has made durable.
    private readonly Dictionary<(KeyspaceId Keyspace, byte Shard), FolderSync> _durable = [];
    private readonly HashSet<CopyName> _writing = [];

    /// <summary>Checks that the folder still is this disk. A volume that was unmounted leaves an empty folder behind, which must not be taken for it.</summary>
    /// <exception cref="DirectoryNotFoundException">It is not.</exception>
    public async ValueTask RequireMountedAsync()
    {
        var root = access.Layout.Root;
        try
        {
            if (await DiskIdentityFile.TryReadAsync(access.Files, root) is not { } identity || identity.Disk != disk)
            {
                throw new DirectoryNotFoundException(
                    $"The folder {root} no longer holds disk {disk}. Mount it again. To replace it, run `ostore disk lost {disk}` and restart the silo.");
            }
        }
        catch (Exception exception) when (exception is CorruptionException or StoreException)
        {
            throw new DirectoryNotFoundException(exception.Message, exception);
        }
    }

    /// <summary>Registers a writer, so that a listing leaves its temporary file alone.</summary>
    /// <returns>False if the copy already has a writer.</returns>
    public bool TryAddWriter(CopyName copy)
    {
        lock (_gate)
        {
            return _writing.Add(copy);
        }
    }

    public void RemoveWriter(CopyName copy)
    {
        lock (_gate)
        {
            _writing.Remove(copy);
        }
    }

    public bool HasWriter(CopyName copy)
    {
        lock (_gate)
        {
            return _writing.Contains(copy);
        }
    }

    /// <summary>Creates the temporary file of a copy, in a folder that survives a power failure.</summary>
    /// <returns>The file, and the means to sync its folder.</returns>
    public async ValueTask<(IFile File, FolderSync Folder)> CreateAsync(CopyName copy)
    {
        var shard = (copy.Home.Keyspace, copy.Shard);
        var path = access.Layout.TemporaryPathOf(copy);
        FolderSync? folder;
        lock (_gate)
        {
            folder = _durable.GetValueOrDefault(shard);
        }

        try
        {
            if (folder is not null)
            {
                return (await access.Files.OpenAsync(path, FileOpenMode.Create), folder);
            }
        }
        catch (DirectoryNotFoundException)
        {
            // The folder was removed. It is created again below.
            Forget(copy.Home.Keyspace);
        }

        await RequireMountedAsync();
        await access.Files.CreateDirectoryAsync(access.Layout.FolderOf(copy));
        await access.Files.SyncDirectoryAsync(access.Layout.FolderOf(copy.Home.Keyspace));
        await access.Files.SyncDirectoryAsync(access.Layout.Root);
        lock (_gate)
        {
            _durable.TryAdd(shard, new FolderSync(access, access.Layout.FolderOf(copy)));
            folder = _durable[shard];
        }

        return (await access.Files.OpenAsync(path, FileOpenMode.Create), folder);
    }

    /// <summary>Forgets the folders of a keyspace, because they have been removed.</summary>
    public void Forget(KeyspaceId keyspace)
    {
        lock (_gate)
        {
            for (var shard = 0; shard < CopyName.ShardCount; shard++)
            {
                _durable.Remove((keyspace, (byte)shard));
            }
        }
    }
}
