using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Deletions;
using OrleansStore.Client.Files;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>The files of a store, as <c>store.Files</c> returns them. Safe for concurrent use.</summary>
/// <remarks>
/// <para>A path has 1 to <see cref="FileLimits.MaxPathBytes"/> bytes of UTF-8 without U+0000, and is not normalized. An invalid path, content type or metadata
/// throws <see cref="ArgumentException"/>. A change is atomic, and is durable on a majority of datacenters when the call completes.</para>
/// <para>Every other failure throws <see cref="StoreException"/>, including a condition that does not hold (<see cref="ErrorCode.PreconditionFailed"/>). The
/// file is then unchanged, unless the code is <see cref="ErrorCode.OutcomeUnknown"/>. All attempts of a change carry one idempotency key, so it takes effect at
/// most once. Cancellation does not undo a change that was already sent.</para>
/// </remarks>
public sealed class StoreFiles
{
    private readonly FileScope _scope;

    internal StoreFiles(FileScope scope) => _scope = scope;

    /// <summary>The versioning of directories, and the protection and the deletion of single versions.</summary>
    public StoreFileVersions Versions => new(_scope);

    private IFileTransport Transport => _scope.Transport;

    /// <summary>Returns the size, checksum and metadata of a file, or null if there is none.</summary>
    /// <param name="path">The path.</param>
    /// <param name="options">The consistency level and the timeout. <see cref="ReadOptions.Revision"/> selects a version, which may be a deleted one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Compacted"/>: the selected version is no longer kept.</exception>
    public async ValueTask<StoreFileInfo?> GetInfoAsync(string path, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await Transport.GetInfoAsync(_scope.Qualify(path), _scope.ForRead(options), cancellationToken).ConfigureAwait(false) is { } file
            ? _scope.Strip(file)
            : null;

    /// <summary>Opens one version of a file. The caller disposes of the stream.</summary>
    /// <inheritdoc cref="GetInfoAsync" path="/param"/>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.NotFound"/>: there is no such file. <see cref="ErrorCode.Compacted"/>: the selected version is no longer kept.
    /// </exception>
    public async ValueTask<StoreFileReadStream> OpenReadAsync(string path, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await TryOpenReadAsync(path, options, cancellationToken).ConfigureAwait(false)
            ?? throw new StoreException(ErrorCode.NotFound, $"There is no file with the path '{path}'.");

    /// <summary>Opens one version of a file, or returns null if there is none. The caller disposes of the stream.</summary>
    /// <inheritdoc cref="GetInfoAsync"/>
    public async ValueTask<StoreFileReadStream?> TryOpenReadAsync(string path, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await Transport.OpenAsync(_scope.Qualify(path), offset: 0, _scope.ForRead(options), cancellationToken).ConfigureAwait(false) is { } download
            ? new StoreFileReadStream(_scope, _scope.Strip(download.File), download, options?.Timeout)
            : null;

    /// <summary>Reads a whole file into memory and verifies its checksum. Returns null if there is no such file.</summary>
    /// <inheritdoc cref="GetInfoAsync" path="/param"/>
    /// <exception cref="StoreException"><see cref="ErrorCode.ValueTooLarge"/>: the file does not fit into an array.</exception>
    public async ValueTask<byte[]?> ReadAllBytesAsync(string path, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        using var stream = await TryOpenReadAsync(path, options, cancellationToken).ConfigureAwait(_scope.KeepsContext);
        if (stream is null)
        {
            return null;
        }

        var bytes = stream.Length <= Array.MaxLength ? new byte[stream.Length] : throw new StoreException(
            ErrorCode.ValueTooLarge, $"The file has {stream.Length} bytes, which do not fit into an array. Use {nameof(OpenReadAsync)}.");
        for (var filled = 0; filled < bytes.Length;)
        {
            filled += await stream.ReadAsync(bytes.AsMemory(filled), cancellationToken).ConfigureAwait(_scope.KeepsContext);
        }

        return bytes;
    }

    /// <summary>Returns a stream that becomes the file when you call <see cref="StoreFileWriteStream.CommitAsync"/>. The caller disposes of it.</summary>
    /// <param name="path">The path.</param>
    /// <param name="options">The options of the file and its commit; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<StoreFileWriteStream> CreateAsync(string path, FileWriteOptions? options = null, CancellationToken cancellationToken = default) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<StoreFileWriteStream>(cancellationToken)
            : new(new StoreFileWriteStream(_scope, path, options, length: null));

    /// <summary>Creates or replaces a file with the rest of a stream, in bounded memory. If reading the stream fails, nothing changes.</summary>
    /// <param name="path">The path.</param>
    /// <param name="content">The bytes. The stream need not be seekable, and the caller disposes of it.</param>
    /// <param name="options">The options of the file and its commit; null for the defaults.</param>
    /// <param name="cancellationToken">Stops the transfer.</param>
    public async ValueTask<FileWriteResult> WriteAsync(
        string path, Stream content, FileWriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        var file = new StoreFileWriteStream(_scope, path, options, RemainingLengthOf(Arguments.NotNull(content)));
        await using (file.ConfigureAwait(false))
        {
            await file.WriteAsync(content, cancellationToken).ConfigureAwait(_scope.KeepsContext);
            return await file.CommitAsync(cancellationToken).ConfigureAwait(_scope.KeepsContext);
        }
    }

    /// <summary>Creates or replaces a file.</summary>
    /// <param name="path">The path.</param>
    /// <param name="content">The bytes. Do not modify them until the call completes.</param>
    /// <param name="options">The options of the file and its commit; null for the defaults.</param>
    /// <param name="cancellationToken">Stops the transfer.</param>
    public async ValueTask<FileWriteResult> WriteAsync(
        string path, ReadOnlyMemory<byte> content, FileWriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (content.Length <= PartSizes.For(options?.PartBytes, content.Length).First)
        {
            var put = Transport.PutAsync(_scope.Qualify(path), FileBytes.Of(content), _scope.ForChange(options), cancellationToken);
            var result = await _scope.WriteAsync(put).ConfigureAwait(_scope.KeepsContext);
            options?.Progress?.Report(content.Length);
            return result;
        }

        var file = new StoreFileWriteStream(_scope, path, options, content.Length);
        await using (file.ConfigureAwait(false))
        {
            await file.WriteAsync(content, cancellationToken).ConfigureAwait(_scope.KeepsContext);
            return await file.CommitAsync(cancellationToken).ConfigureAwait(_scope.KeepsContext);
        }
    }

    /// <summary>Adds bytes to the end of a file, all or none. It creates a missing file. Each append costs a block, so collect small ones first.</summary>
    /// <param name="path">The path.</param>
    /// <param name="content">At most <see cref="FileLimits.MaxBlockBytes"/> bytes. Do not modify them until the call completes.</param>
    /// <param name="options">The required size and other options; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    public ValueTask<FileWriteResult> AppendAsync(
        string path, ReadOnlyMemory<byte> content, FileAppendOptions? options = null, CancellationToken cancellationToken = default) =>
        content.Length <= FileLimits.MaxBlockBytes
            ? _scope.WriteAsync(Transport.AppendAsync(_scope.Qualify(path), FileBytes.Of(content), _scope.ForChange(options), cancellationToken))
            : throw new ArgumentException($"The append has {content.Length} bytes; at most {FileLimits.MaxBlockBytes} are allowed.", nameof(content));

    /// <summary>Renames a file atomically, without copying its bytes. It replaces the target unless the condition forbids that.</summary>
    /// <param name="source">The present path.</param>
    /// <param name="target">The new path.</param>
    /// <param name="options">The conditions; null for none.</param>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/>: the source does not exist.</exception>
    public ValueTask<FileWriteResult> MoveAsync(string source, string target, FileMoveOptions? options = null, CancellationToken cancellationToken = default) =>
        _scope.WriteAsync(Transport.MoveAsync(_scope.Qualify(source), _scope.Qualify(target), _scope.ForChange(options), cancellationToken));

    /// <summary>Copies a file within the store, with its content type and metadata. It replaces the target unless the condition forbids that.</summary>
    /// <param name="source">The path to read.</param>
    /// <param name="target">The path to write.</param>
    /// <param name="options">The conditions, and the time to live and lease of the copy; null for none.</param>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/>: the source does not exist.</exception>
    public ValueTask<FileWriteResult> CopyAsync(string source, string target, FileCopyOptions? options = null, CancellationToken cancellationToken = default) =>
        _scope.WriteAsync(Transport.CopyAsync(_scope.Qualify(source), _scope.Qualify(target), _scope.ForChange(options), cancellationToken));

    /// <summary>Deletes a file. It can be restored for the length of the keyspace's history.</summary>
    /// <param name="path">The path.</param>
    /// <param name="options">The condition; null for none.</param>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    /// <returns>False if there was no file.</returns>
    public ValueTask<bool> DeleteAsync(string path, FileChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        _scope.ChangeAsync(Transport.DeleteAsync(_scope.Qualify(path), _scope.ForChange(options), cancellationToken));

    /// <summary>Deletes all files whose paths begin with a prefix. This is not atomic. If it fails, repeat the call to continue.</summary>
    /// <param name="prefix">The prefix. End it with a slash to delete a directory. It can be empty only in a namespace view.</param>
    /// <param name="options">The expected count, the dry-run flag and the timeout of each request; null to delete all matching files.</param>
    /// <param name="cancellationToken">Stops the deletion.</param>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(string prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default)
    {
        var whole = _scope.QualifyPrefix(prefix);
        ArgumentException.ThrowIfNullOrEmpty(whole, nameof(prefix));
        var terms = (options ?? new()) with { Locks = [.. _scope.Locks.Select(static held => held.Token)], Seen = _scope.Session?.Position ?? options?.Seen };
        return _scope.ChangeAsync(PrefixRun.RunAsync(
            Encoding.UTF8.GetBytes(whole), terms, step => Transport.DeletePrefixAsync(step, terms, cancellationToken), "files", _scope.KeepsContext));
    }

    /// <summary>Restores a version that was deleted or replaced within the keyspace's history.</summary>
    /// <param name="path">The path that the file had.</param>
    /// <param name="options">The version and the condition; null for the newest version. Only a named version replaces a present file.</param>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/> or <see cref="ErrorCode.Compacted"/>: no such version is kept.</exception>
    public ValueTask<FileWriteResult> UndeleteAsync(string path, FileUndeleteOptions? options = null, CancellationToken cancellationToken = default) =>
        _scope.WriteAsync(Transport.UndeleteAsync(_scope.Qualify(path), _scope.ForChange(options), cancellationToken));

    /// <summary>Lists files and directories in the byte order of their paths. A file that exists throughout appears exactly once.</summary>
    /// <param name="prefix">The prefix of the paths; empty for all.</param>
    /// <param name="options">The delimiter and other options; null for all files below the prefix.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    public IAsyncEnumerable<FileListEntry> ListAsync(string prefix = "", FileListOptions? options = null, CancellationToken cancellationToken = default)
    {
        var (whole, list) = (_scope.QualifyPrefix(prefix), options ?? new());
        return Pages.ReadAsync<string, FileListEntry>(
            async (cursor, end) =>
            {
                var page = await Transport.ListAsync(whole, list, cursor, _scope.ForRead(list.ToReadOptions()), end).ConfigureAwait(false);
                return (FileListing.Merge(page, _scope), page.Next);
            },
            _scope.KeepsContext, cancellationToken);
    }

    /// <summary>Watches the files below a prefix, with the guarantees of <see cref="IStore.WatchAsync"/>. Events describe files, but have no bytes.</summary>
    /// <param name="prefix">The prefix of the paths; empty for all.</param>
    /// <param name="options">The starting point; null to start from now.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="StoreException">While enumerating: as for <see cref="IStore.WatchAsync"/>.</exception>
    public async IAsyncEnumerable<FileWatchEvent> WatchAsync(
        string prefix = "", FileWatchOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = WatchRequest.ForRange(NamespaceId.Files, Encoding.UTF8.GetBytes(_scope.QualifyPrefix(prefix))) with
        {
            From = options?.From,
            Initial = options?.Initial ?? false,
            ReportOutages = options?.ReportOutages ?? false,
        };
        await foreach (var received in Transport.WatchAsync(request, cancellationToken).ConfigureAwait(_scope.KeepsContext))
        {
            if (received.Changes is not null)
            {
                // After seeing a change, a session must not read an older state.
                _scope.Session?.Position.Note(received.Bucket, LogIndex.None);
            }

            var changes = FileListing.ChangesOf(received, _scope);
            if (received.Changes is null || !changes.IsEmpty)
            {
                yield return new FileWatchEvent(received.Kind) { Token = received.Token, Detail = received.Detail, Changes = changes };
            }
        }
    }

    /// <summary>Begins an upload that can be resumed, or committed in a transaction.</summary>
    /// <param name="path">The path that the file will have.</param>
    /// <param name="options">The options of the file and its commit; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async ValueTask<StoreUpload> BeginUploadAsync(string path, FileWriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        var terms = _scope.ForChange(options);
        var upload = await Transport.BeginUploadAsync(_scope.Qualify(path), terms, cancellationToken).ConfigureAwait(false);
        return new StoreUpload(_scope, upload, terms, isEmpty: true);
    }

    /// <summary>Finds an upload by its id. Returns null if it has been committed or aborted, has expired, or is outside the namespace.</summary>
    /// <param name="id">The <see cref="StoreUpload.Id"/>.</param>
    /// <param name="options">The options of the commit; null for the defaults. The upload keeps the content type and metadata that it began with.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async ValueTask<StoreUpload?> ResumeUploadAsync(string id, FileWriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (!ContentId.TryParse(Arguments.NotNull(id), out _))
        {
            throw new ArgumentException($"The id of an upload must have {2 * ContentId.Bytes} hexadecimal digits.", nameof(id));
        }

        var terms = _scope.ForChange(options);
        return await Transport.FindUploadAsync(id, terms.Timeout, cancellationToken).ConfigureAwait(false) is { Upload: var upload }
            && _scope.Contains(upload.Path) ? new StoreUpload(_scope, upload, terms, isEmpty: false) : null;
    }

    /// <summary>Lists the uploads that have not been committed, aborted or expired.</summary>
    /// <param name="prefix">The prefix of their paths; empty for all.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    public IAsyncEnumerable<FileUploadInfo> ListUploadsAsync(string prefix = "", CancellationToken cancellationToken = default)
    {
        var whole = _scope.QualifyPrefix(prefix);
        return Pages.ReadAsync<string, FileUploadInfo>(
            async (cursor, end) =>
            {
                var (uploads, next) = await Transport.ListUploadsAsync(whole, cursor, end).ConfigureAwait(false);
                return ([.. uploads.Where(upload => _scope.Contains(upload.Path)).Select(upload => upload with { Path = _scope.Strip(upload.Path) })], next);
            },
            _scope.KeepsContext, cancellationToken);
    }

    /// <summary>Creates a file provider for the static files or the configuration of an application. The caller disposes of it.</summary>
    /// <param name="prefix">The directory that is the root of the provider; empty for all files. A slash is added if it does not end with one.</param>
    /// <param name="cancellationToken">Cancels the wait for the first list of files.</param>
    /// <exception cref="StoreException">The watch could not begin, or there are more than <see cref="StoreFileProvider.MaxFiles"/> files.</exception>
    public ValueTask<StoreFileProvider> CreateFileProviderAsync(string prefix = "", CancellationToken cancellationToken = default)
    {
        var root = _scope.QualifyPrefix(Arguments.NotNull(prefix) is "" or [.., '/'] ? prefix : $"{prefix}/");
        return StoreFileProvider.OpenAsync(_scope with { Prefix = root }, cancellationToken);
    }

    /// <summary>Lists the blocks of a version, for <c>ostore</c>. Only the HTTP transport serves this.</summary>
    internal IAsyncEnumerable<Contract.BlockEntry> ListBlocksAsync(StoreFileInfo file, CancellationToken cancellationToken) =>
        ((Http.Files.HttpFiles)Transport).ListBlocksAsync(_scope.Qualify(file.Path), file.Revision, cancellationToken);

    internal static long? RemainingLengthOf(Stream stream) => stream.CanSeek ? Math.Max(0, stream.Length - stream.Position) : null;
}
