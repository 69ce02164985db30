using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>The versioning and the object lock of files, as <c>store.Files.Versions</c> returns them. Safe for concurrent use.</summary>
/// <remarks>
/// <see cref="StoreFiles"/> lists, reads and undeletes versions, and its rules for paths and failures apply here. These changes have no idempotency key,
/// because repeating one has no further effect. A lock cannot fence them, so they throw <see cref="NotSupportedException"/> on the store of a held lock.
/// </remarks>
public sealed class StoreFileVersions
{
    private readonly FileScope _scope;

    internal StoreFileVersions(FileScope scope) => _scope = scope;

    /// <summary>Returns the settings of a directory. A subdirectory has those of the top-level directory above it.</summary>
    /// <param name="directory">The directory, with or without its slash.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<DirectoryVersioning> GetSettingsAsync(string directory, CancellationToken cancellationToken = default) =>
        _scope.Transport.GetVersioningAsync(QualifyDirectory(directory), cancellationToken);

    /// <summary>Enables, suspends or locks the versioning of a top-level directory, and creates the directory. Returns the settings in force.</summary>
    /// <param name="directory">The directory, with or without its slash.</param>
    /// <param name="settings">The new settings. Suspending and locking need the right <c>operate</c>. Enabling leaves a locked directory as it is.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.PreconditionFailed"/>: the directory is locked, and so cannot be suspended.</exception>
    public ValueTask<DirectoryVersioning> SetSettingsAsync(string directory, DirectoryVersioning settings, CancellationToken cancellationToken = default) =>
        _scope.Transport.SetVersioningAsync(QualifyDirectory(directory), Arguments.NotNull(settings), ForChange(), cancellationToken);

    /// <summary>Changes the retention or the legal hold of a version, and returns the version.</summary>
    /// <param name="path">The path.</param>
    /// <param name="protection">The version and the change.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.PreconditionFailed"/>: the directory is not locked. <see cref="ErrorCode.NotFound"/>: there is no such version.
    /// <see cref="ErrorCode.Forbidden"/>: the caller may not weaken the present protection.
    /// </exception>
    public async ValueTask<StoreFileInfo> ProtectAsync(string path, FileProtection protection, CancellationToken cancellationToken = default) => _scope.Strip(
        await _scope.Transport.ProtectAsync(_scope.Qualify(path), Arguments.NotNull(protection), ForChange(), cancellationToken).ConfigureAwait(false));

    /// <summary>Deletes one version or delete marker permanently. If it was the latest, the one before it takes its place.</summary>
    /// <param name="path">The path.</param>
    /// <param name="deletion">The version.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if there was no such version, which is also the case if an earlier attempt of this call has deleted it.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Forbidden"/>: a retention or a legal hold protects the version.</exception>
    public async ValueTask<bool> DeleteAsync(string path, FileVersionDeletion deletion, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(Arguments.NotNull(deletion).Revision.Value, nameof(deletion));
        try
        {
            await _scope.Transport.DeleteVersionAsync(_scope.Qualify(path), deletion, ForChange(), cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }

    private string QualifyDirectory(string directory) =>
        FileScope.CheckPath(_scope.QualifyPrefix(directory)) is var whole && whole.EndsWith('/') ? whole : $"{whole}/";

    private FileChangeOptions ForChange() => _scope.Locks.IsEmpty
        ? new FileChangeOptions { Seen = _scope.Session?.Position }
        : throw new NotSupportedException("A lock cannot fence a change of versions. Use the store from which the lock was acquired.");
}
