using OrleansStore.Storage.Files;

namespace OrleansStore.Testing.Memory;

/// <summary>The files of one datacenter, in memory. There is nothing to sync, and no other process to lock out.</summary>
internal sealed class MemoryFileSystem : IBlockingFileSystem
{
    private const long VolumeBytes = 64L << 30;

    private readonly Lock _lock = new();

    // The content of each path; null for a directory.
    private readonly Dictionary<string, MemoryStream?> _entries = [];

    public ValueTask CreateDirectoryAsync(string path)
    {
        lock (_lock)
        {
            while (path.Length > 1 && _entries.TryAdd(path, null))
            {
                path = FilePath.Parent(path);
            }

            return default;
        }
    }

    public ValueTask<IReadOnlyList<string>> ListAsync(string directory)
    {
        lock (_lock)
        {
            var names = Below(directory).Select(path => path[(directory.Length + 1)..]).Where(static name => !name.Contains('/', StringComparison.Ordinal));
            return new([.. names.Order(StringComparer.Ordinal)]);
        }
    }

    public ValueTask<IFile> OpenAsync(string path, FileOpenMode mode)
    {
        lock (_lock)
        {
            var content = mode == FileOpenMode.Create ? _entries[path] = new MemoryStream() : _entries.GetValueOrDefault(path);
            return new(new MemoryFile(path, content ?? throw Missing(path)));
        }
    }

    public IBlockingFile OpenBlocking(string path)
    {
        lock (_lock)
        {
            return new MemoryFile(path, _entries.GetValueOrDefault(path) ?? throw Missing(path));
        }
    }

    public ValueTask RenameAsync(string from, string to)
    {
        lock (_lock)
        {
            foreach (var path in Below(from).Prepend(from).ToList())
            {
                _entries[to + path[from.Length..]] = _entries.Remove(path, out var content) ? content : throw Missing(path);
            }

            return default;
        }
    }

    public ValueTask DeleteAsync(string path)
    {
        lock (_lock)
        {
            _entries.Remove(path);
            return default;
        }
    }

    public ValueTask DeleteDirectoryAsync(string path)
    {
        lock (_lock)
        {
            return Below(path).Any() ? default : DeleteAsync(path);
        }
    }

    public ValueTask SyncDirectoryAsync(string directory) => default;

    public ValueTask<DiskSpace> GetSpaceAsync(string directory) => new(new DiskSpace(VolumeBytes, VolumeBytes));

    public async ValueTask<IAsyncDisposable> LockAsync(string path) => await OpenAsync(path, FileOpenMode.Create);

    private static FileNotFoundException Missing(string path) => new($"There is no file {path}.", path);

    private IEnumerable<string> Below(string directory)
    {
        var prefix = directory + "/";
        return _entries.Keys.Where(path => path.StartsWith(prefix, StringComparison.Ordinal));
    }
}
