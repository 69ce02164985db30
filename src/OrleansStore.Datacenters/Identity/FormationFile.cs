using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Reads and replaces <c>formation.bin</c> in a data folder that this process has locked.</summary>
internal sealed class FormationFile(IFileSystem files, DataFolder folder)
{
    private readonly SmallFile _file = new(files, folder, FormationRecord.FileName, FormationRecord.MaxBytes);

    public string Path => _file.Path;

    /// <summary>Reads the record, or returns null if there is none.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer.</exception>
    public async ValueTask<FormationRecord?> ReadAsync() => await _file.ReadAsync() is { } bytes ? FormationRecord.Decode(Path, bytes) : null;

    /// <summary>Replaces the record, atomically; durable on completion.</summary>
    /// <exception cref="IOException">The operating system failed. The file may hold either record until the folder is reopened and read.</exception>
    public ValueTask WriteAsync(FormationRecord record) => _file.WriteAsync(record.Encode());
}
