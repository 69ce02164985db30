using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Log;

/// <summary>The dependencies and settings of the log.</summary>
/// <param name="Files">The file system.</param>
/// <param name="Directory">The folder of the segments.</param>
/// <param name="Identity">The identity of the store that owns the log.</param>
/// <param name="Options">The validated storage limits.</param>
/// <param name="Scheduler">Runs the group-commit loop.</param>
/// <param name="Time">Paces the idle seal and the space check.</param>
/// <param name="Completions">Receives the completions of appends.</param>
/// <param name="Encryption">Null if the log is not encrypted. The log owns it.</param>
internal sealed record LogEnvironment(
    IFileSystem Files,
    string Directory,
    StoreIdentity Identity,
    StorageOptions Options,
    TaskScheduler Scheduler,
    TimeProvider Time,
    ILogCompletions Completions,
    LogEncryption? Encryption)
{
    public bool IsEncrypted => Encryption is not null;
}
