using System.Runtime.CompilerServices;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Archive.Targets;

/// <summary>Stores backups in a folder, with one file for each object. Only the user of the process can read the files.</summary>
/// <remarks>The folder must exist. It is never created again, because a volume that was unmounted must not be replaced by the disk below it.</remarks>
public sealed class FolderBackupTarget : IBackupTarget, IProgressTarget
{
    /// <summary>Marks a file that is still being written. A crash leaves it behind, and pruning deletes it.</summary>
    internal const string PartialSuffix = ".partial";

    // EINVAL and EOPNOTSUPP on Linux.
    private const int InvalidArgument = 22;
    private const int NotSupported = 95;

    // ENOSPC on Linux and macOS.
    private const int NoSpace = 28;

    private const int MaxMarkerBytes = 4096;
    private const int ListedEntriesPerCall = 1024;
    private const int ReadBytesPerCall = 256 * 1024;

    // A frozen volume still serves reads, which must not count as progress of its writes.
    private readonly FolderThreads _reads;
    private readonly FolderThreads _changes;
    private readonly string _root;
    private readonly Lock _folderRemoval = new();
    private Func<long, long>? _reserveOf;
    private long _writingBytes;

    /// <summary>Creates the target without accessing the folder.</summary>
    /// <param name="path">The folder. A relative path starts at the current directory.</param>
    public FolderBackupTarget(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        (_reads, _changes) = (new(_root), new(_root));
    }

    /// <inheritdoc/>
    public string Location => $"file:{_root}";

    // A sync on a busy disk takes seconds, and shows no progress.
    TimeSpan IProgressTarget.StallTimeout => TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        _changes.RunAsync(() => WriteAboveReserve(name, content.Span), cancellationToken);

    /// <inheritdoc/>
    public Task<int?> ReadAsync(string name, Memory<byte> buffer, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => Read(PathOf(name), buffer.Span, progress: null), cancellationToken);

    async Task IProgressTarget.WriteAsync(string name, ReadOnlyMemory<byte> content, Action progress, CancellationToken cancellationToken)
    {
        // The writes share the bandwidth of the volume, so one may take long as long as others complete.
        _changes.Completed += progress;
        try
        {
            await WriteAsync(name, content, cancellationToken);
        }
        finally
        {
            _changes.Completed -= progress;
        }
    }

    Task<int?> IProgressTarget.ReadAsync(string name, Memory<byte> buffer, Action progress, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => Read(PathOf(name), buffer.Span, progress), cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ListAsync(string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var folders = new Stack<string>([folder]);
        while (folders.TryPop(out var current))
        {
            await foreach (var (name, isFolder) in ListEntriesAsync(PathOf(current), cancellationToken))
            {
                if (isFolder)
                {
                    folders.Push($"{current}/{name}");
                }
                else
                {
                    yield return $"{current}/{name}";
                }
            }
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        _reads.RunAsync<IReadOnlyList<string>>(() => [.. List(_root).Where(entry => entry.IsFolder).Select(entry => entry.Name)], cancellationToken);

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken) => _changes.RunAsync(() => Delete(PathOf(name)), cancellationToken);

    /// <summary>Returns a target for the same folder that leaves space free.</summary>
    /// <param name="reserveOf">Returns the bytes to leave free, given the size of the folder's volume. It may block.</param>
    internal FolderBackupTarget WithReserve(Func<long, long> reserveOf) => new(_root) { _reserveOf = reserveOf };

    /// <summary>Makes the entries of a folder durable, if its file system can. SMB shares and some FUSE volumes cannot, and are common for backups.</summary>
    internal static void SyncFolder(string folder)
    {
        try
        {
            NativeSync.SyncDirectory(folder);
        }
        catch (IOException unsupported) when (unsupported.HResult is InvalidArgument or NotSupported)
        {
            // The content of each file is still synced.
        }
    }

    private static int? Read(string path, Span<byte> buffer, Action? progress)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            var length = 0;
            while (length < buffer.Length && file.Read(buffer.Slice(length, Math.Min(ReadBytesPerCall, buffer.Length - length))) is > 0 and var read)
            {
                length += read;
                progress?.Invoke();
            }

            return length;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private static IEnumerable<(string Name, bool IsFolder)> List(string path)
    {
        try
        {
            return new DirectoryInfo(path).EnumerateFileSystemInfos().Select(entry => (entry.Name, entry is DirectoryInfo));
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    /// <summary>Lists a folder in batches, because that of a run has an entry for each block.</summary>
    private async IAsyncEnumerable<(string Name, bool IsFolder)> ListEntriesAsync(string path, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var batches = await _reads.RunAsync(() => List(path).Chunk(ListedEntriesPerCall).GetEnumerator(), cancellationToken);
        try
        {
            for (var hasMore = await _reads.RunAsync(batches.MoveNext, cancellationToken); hasMore;)
            {
                // Reading ahead closes the folder before the caller deletes its last object, which removes the folder too.
                var batch = batches.Current;
                hasMore = await _reads.RunAsync(batches.MoveNext, cancellationToken);
                foreach (var entry in batch)
                {
                    yield return entry;
                }
            }
        }
        finally
        {
            // An abandoned read may still block its thread, and disposing would wait for it. The finalizer then closes the folder.
            if (!cancellationToken.IsCancellationRequested)
            {
                batches.Dispose();
            }
        }
    }

    private bool WriteAboveReserve(string name, ReadOnlySpan<byte> content)
    {
        var writing = Interlocked.Add(ref _writingBytes, content.Length);
        try
        {
            // Markers and schedules are tiny, and must be writable in a shortage. The objects of a run lie one level deeper.
            if (_reserveOf is not null && (content.Length > MaxMarkerBytes || name.AsSpan().Count('/') > 2) && VolumeSpace.Measure(_root) is var volume
                && _reserveOf(volume.TotalBytes) is > 0 and var reserve && volume.AvailableBytes - writing < reserve)
            {
                throw new DiskFullException(
                    $"Its volume has {ByteText.Of(volume.AvailableBytes)} free, which is reserved for the store's data. " +
                    "Prune backups, add space, or use a target on another volume.");
            }

            return Write(PathOf(name), content);
        }
        catch (IOException full) when (full.HResult == NoSpace)
        {
            throw new DiskFullException(full.Message, full);
        }
        finally
        {
            Interlocked.Add(ref _writingBytes, -content.Length);
        }
    }

    private bool Write(string path, ReadOnlySpan<byte> content)
    {
        var folder = Path.GetDirectoryName(path)!;
        var partial = $"{path}.{Path.GetFileNameWithoutExtension(Path.GetRandomFileName())}{PartialSuffix}";
        CreateFolder(folder);
        try
        {
            using (var file = File.OpenHandle(partial, FileMode.CreateNew, FileAccess.Write))
            {
                FileAccessRights.RestrictFile(file);
                RandomAccess.Write(file, content, fileOffset: 0);
                NativeSync.SyncFile(file, partial);
            }

            File.Move(partial, path, overwrite: true);
        }
        catch (IOException) when (File.Exists(partial))
        {
            File.Delete(partial);
            throw;
        }

        SyncFolder(folder);
        return true;
    }

    private void CreateFolder(string folder)
    {
        if (folder != _root && !Directory.Exists(folder))
        {
            var parent = Path.GetDirectoryName(folder)!;
            CreateFolder(parent);
            FileAccessRights.CreateFolder(folder);
            SyncFolder(parent);
        }
    }

    private bool Delete(string path)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        File.Delete(path);

        // Each run has folders of its own at the third level. The folders above them are shared, so another writer may be about to use them.
        var folder = Path.GetDirectoryName(path)!;
        if (Path.GetRelativePath(_root, folder).Count(character => character == Path.DirectorySeparatorChar) < 2)
        {
            // A manifest must not return after a crash, when its chunks are gone.
            SyncFolder(folder);
            return true;
        }

        // Several threads may delete the last files of a folder.
        lock (_folderRemoval)
        {
            if (Directory.Exists(folder) && !Directory.EnumerateFileSystemEntries(folder).Any())
            {
                Directory.Delete(folder);
            }
        }

        return true;
    }

    private string PathOf(string name) => name.Split('/').Any(segment => segment is "" or "." or "..")
        ? throw new ArgumentException($"'{name}' is not the name of a backup object.", nameof(name))
        : Path.Join(_root, name);
}
