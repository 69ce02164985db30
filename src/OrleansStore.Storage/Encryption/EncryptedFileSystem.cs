using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Encryption;

/// <summary>Encrypts the files that are created through it, and tracks which key each file has.</summary>
/// <remarks>The owner opens every existing file once and then calls <see cref="EndInventory"/>. After that, counting bytes needs no IO.</remarks>
internal sealed class EncryptedFileSystem(IFileSystem files, Keyring keyring) : IFileSystem
{
    // Guards the fields below.
    private readonly Lock _gate = new();
    private readonly Dictionary<string, TrackedFile> _tracked = [];

    // The directories in which a crash could bring back a file that is no longer tracked.
    private readonly SortedSet<string> _changedDirectories = new(StringComparer.Ordinal);
    private bool _isInventoryComplete;

    public void EndInventory()
    {
        lock (_gate)
        {
            _isInventoryComplete = true;
        }
    }

    /// <summary>Adds the size of each file to the count of its key.</summary>
    public void CountBytes(Dictionary<uint, long> bytes)
    {
        lock (_gate)
        {
            foreach (var file in _tracked.Values)
            {
                bytes[file.KeyId] = bytes.GetValueOrDefault(file.KeyId) + file.Bytes;
            }
        }
    }

    /// <summary>Lists the files that do not have the current key.</summary>
    public List<string> ListOutdated()
    {
        lock (_gate)
        {
            return [.. _tracked.Keys.Where(path => OutdatedBytesOf(path, evenIfBeingWritten: true) > 0).Order(StringComparer.Ordinal)];
        }
    }

    /// <summary>Returns the size of a file that does not have the current key, and 0 for any other path.</summary>
    public long OutdatedBytesOf(string path, bool evenIfBeingWritten)
    {
        lock (_gate)
        {
            return _tracked.TryGetValue(path, out var file) && file.KeyId != keyring.State.Current.Id && (evenIfBeingWritten || !file.IsBeingWritten)
                ? Math.Max(file.Bytes, 1)
                : 0;
        }
    }

    /// <summary>Makes all earlier deletions and renames durable.</summary>
    /// <param name="sync">Syncs one directory.</param>
    public async ValueTask SyncChangesAsync(Func<string, ValueTask> sync)
    {
        Queue<string> directories;
        lock (_gate)
        {
            directories = new Queue<string>(_changedDirectories);
            _changedDirectories.Clear();
        }

        try
        {
            for (; directories.Count > 0; directories.Dequeue())
            {
                await sync(directories.Peek());
            }
        }
        finally
        {
            lock (_gate)
            {
                _changedDirectories.UnionWith(directories);
            }
        }
    }

    /// <summary>Opens a file. A file that is opened for writing starts empty unless it has the current key, so that no file has two keys.</summary>
    public async ValueTask<IFile> OpenAsync(string path, FileOpenMode mode)
    {
        var allowsPlaintext = keyring.State.AllowsPlaintext;
        var file = await files.OpenAsync(path, mode);
        try
        {
            var start = new byte[EncryptedFile.HeaderBytes + Envelope.KeyIdBytes];
            var length = mode == FileOpenMode.Create ? 0 : await file.GetLengthAsync();
            var keyId = length == 0 ? null : EncryptedFile.KeyIdOf(start.AsSpan(0, await file.ReadAsync(0, start)));
            if (mode == FileOpenMode.Read)
            {
                NoteExisting(path, keyId ?? DataKey.PlaintextId, length);
                return keyId is null && allowsPlaintext ? file : new EncryptedFile(file, start, length, keyring, writeKey: null);
            }

            EncryptedFile? writer;
            while ((writer = TryStartWriting(file, start, length, keyId)) is null)
            {
                await file.SetLengthAsync(0);
                await file.SyncAsync();
                length = 0;
            }

            return writer;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    public async ValueTask RenameAsync(string from, string to)
    {
        await files.RenameAsync(from, to);
        lock (_gate)
        {
            if (_tracked.Remove(from, out var file))
            {
                _tracked[to] = new TrackedFile(file.KeyId, file.Bytes, writer: null);
            }

            _changedDirectories.Add(FilePath.Parent(to));
        }
    }

    public async ValueTask DeleteAsync(string path)
    {
        TrackedFile? deleted;
        lock (_gate)
        {
            deleted = _tracked.GetValueOrDefault(path);
        }

        await files.DeleteAsync(path);
        lock (_gate)
        {
            // A file that was created under this name in the meantime may exist, so it stays tracked.
            if (_tracked.GetValueOrDefault(path) == deleted)
            {
                _tracked.Remove(path);
            }

            _changedDirectories.Add(FilePath.Parent(path));
        }
    }

    public ValueTask CreateDirectoryAsync(string path) => files.CreateDirectoryAsync(path);

    public ValueTask<IReadOnlyList<string>> ListAsync(string directory) => files.ListAsync(directory);

    public ValueTask DeleteDirectoryAsync(string path) => files.DeleteDirectoryAsync(path);

    public ValueTask SyncDirectoryAsync(string directory) => files.SyncDirectoryAsync(directory);

    public ValueTask<DiskSpace> GetSpaceAsync(string directory) => files.GetSpaceAsync(directory);

    public ValueTask<IAsyncDisposable> LockAsync(string path) => files.LockAsync(path);

    private void NoteExisting(string path, uint keyId, long bytes)
    {
        lock (_gate)
        {
            if (!_isInventoryComplete)
            {
                _tracked[path] = new TrackedFile(keyId, bytes, writer: null);
            }
        }
    }

    /// <returns>Null if the file has content that does not have the current key.</returns>
    private EncryptedFile? TryStartWriting(IFile file, byte[] start, long length, uint? keyId)
    {
        // The key is chosen under the lock. A count that starts after a rotation therefore includes every writer of an older key.
        lock (_gate)
        {
            var key = keyring.State.Current;
            if (length > 0 && keyId != key.Id)
            {
                return null;
            }

            var writer = new EncryptedFile(file, start, length, keyring, key);
            _tracked[file.Path] = new TrackedFile(key.Id, length, writer);
            return writer;
        }
    }

    private sealed class TrackedFile(uint keyId, long bytes, EncryptedFile? writer)
    {
        public uint KeyId => keyId;

        public long Bytes => writer?.StoredBytes ?? bytes;

        public bool IsBeingWritten => writer is { IsClosed: false };
    }
}
