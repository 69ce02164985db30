using System.Collections.Immutable;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Pipeline;

/// <summary>Executes the file requests of one keyspace, each with all its retries. Safe for concurrent use. <see cref="StoreFiles"/> documents them.</summary>
/// <remarks>
/// Paths are whole and valid, and the options of every change of a name have an idempotency key. Every failure is a <see cref="StoreException"/>; a change
/// ends with <see cref="FileFailures.OfChange"/>. Bytes come with their CRC-32C, and their memory is reused after the call.
/// </remarks>
internal interface IFileTransport
{
    RetryLoop Retries { get; }

    /// <inheritdoc cref="IAttempts{TResult}.KeepsContext"/>
    bool KeepsContext { get; }

    ValueTask<StoreFileInfo?> GetInfoAsync(string path, ReadOptions options, CancellationToken cancellationToken);

    /// <summary>Starts to read a file up to its end; null if there is none. An offset above 0 lies inside the version that the options name.</summary>
    ValueTask<IFileDownload?> OpenAsync(string path, long offset, ReadOptions options, CancellationToken cancellationToken);

    /// <summary>Reads one page. <see cref="FilePage.Next"/> is only passed back as the cursor, so the transport chooses its form.</summary>
    ValueTask<FilePage> ListAsync(string prefix, FileListOptions list, string? cursor, ReadOptions options, CancellationToken cancellationToken);

    ValueTask<FileWriteResult> PutAsync(string path, FileBytes bytes, FileWriteOptions options, CancellationToken cancellationToken);

    ValueTask<FileWriteResult> AppendAsync(string path, FileBytes bytes, FileAppendOptions options, CancellationToken cancellationToken);

    ValueTask<FileWriteResult> MoveAsync(string source, string target, FileMoveOptions options, CancellationToken cancellationToken);

    ValueTask<FileWriteResult> CopyAsync(string source, string target, FileCopyOptions options, CancellationToken cancellationToken);

    ValueTask<FileWriteResult> UndeleteAsync(string path, FileUndeleteOptions options, CancellationToken cancellationToken);

    /// <returns>False if there was no file.</returns>
    ValueTask<bool> DeleteAsync(string path, FileChangeOptions options, CancellationToken cancellationToken);

    /// <summary>Sends one step of a deletion by prefix. The namespace of the request has no meaning.</summary>
    ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion step, CallOptions options, CancellationToken cancellationToken);

    ValueTask<DirectoryVersioning> GetVersioningAsync(string directory, CancellationToken cancellationToken);

    ValueTask<DirectoryVersioning> SetVersioningAsync(
        string directory, DirectoryVersioning settings, FileChangeOptions options, CancellationToken cancellationToken);

    ValueTask<StoreFileInfo> ProtectAsync(string path, FileProtection protection, FileChangeOptions options, CancellationToken cancellationToken);

    ValueTask DeleteVersionAsync(string path, FileVersionDeletion deletion, FileChangeOptions options, CancellationToken cancellationToken);

    /// <summary>Begins an upload with the content type and the metadata of the options. A retry may leave an empty upload behind, which expires.</summary>
    ValueTask<FileUploadInfo> BeginUploadAsync(string path, FileWriteOptions options, CancellationToken cancellationToken);

    /// <returns>The upload with all its parts; null if there is none.</returns>
    ValueTask<(FileUploadInfo Upload, ImmutableArray<FilePartInfo> Parts)?> FindUploadAsync(string id, TimeSpan? timeout, CancellationToken cancellationToken);

    ValueTask<(IReadOnlyList<FileUploadInfo> Items, string? Next)> ListUploadsAsync(string prefix, string? cursor, CancellationToken cancellationToken);

    ValueTask<FilePartInfo> PutPartAsync(string id, int number, FileBytes bytes, TimeSpan? timeout, CancellationToken cancellationToken);

    ValueTask<FileWriteResult> CommitUploadAsync(UploadCommit commit, FileWriteOptions options, CancellationToken cancellationToken);

    /// <returns>False if there was no such upload.</returns>
    ValueTask<bool> AbortUploadAsync(string id, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Watches a range in <see cref="NamespaceId.Files"/>. Each put has <see cref="RecordChange.File"/>.</summary>
    IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken);
}
