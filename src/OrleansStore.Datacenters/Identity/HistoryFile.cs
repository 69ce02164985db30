using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Reads and replaces <c>history.bin</c> in a data folder that this process has locked.</summary>
internal sealed class HistoryFile(IFileSystem files, DataFolder folder)
{
    private readonly SmallFile _file = new(files, folder, RestoreHistory.FileName, RestoreHistory.MaxBytes);

    /// <summary>Reads the history, or returns null if there is none.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer.</exception>
    public async ValueTask<RestoreHistory?> ReadAsync() => await _file.ReadAsync() is { } bytes ? RestoreHistory.Decode(_file.Path, bytes) : null;

    /// <summary>Replaces the history, atomically; durable on completion.</summary>
    /// <exception cref="IOException">The operating system failed. The file may hold either history until the folder is reopened and read.</exception>
    public ValueTask WriteAsync(RestoreHistory history) => _file.WriteAsync(history.Encode());
}
