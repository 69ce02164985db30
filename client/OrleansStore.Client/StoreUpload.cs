using System.Collections.Immutable;
using OrleansStore.Client.Files;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>An upload in parts. It stays in the store until it is committed or aborted, or expires, so another process can continue it by its id.</summary>
/// <remarks>Calls of <see cref="WritePartAsync"/> may overlap. Failures are as described for <see cref="StoreFiles"/>.</remarks>
public sealed class StoreUpload
{
    private readonly FileScope _scope;
    private readonly FileWriteOptions _options;
    private volatile UploadCommit _commit;
    private volatile bool _isIncomplete;
    private bool _isEmpty;

    /// <param name="scope">The transport and the views.</param>
    /// <param name="upload">The upload, with its whole path.</param>
    /// <param name="options">The options, prepared by the scope.</param>
    /// <param name="isEmpty">Whether the upload has just begun.</param>
    internal StoreUpload(FileScope scope, FileUploadInfo upload, FileWriteOptions options, bool isEmpty) =>
        (_scope, _options, _commit, _isEmpty, Path) = (scope, options, new UploadCommit(upload.Id), isEmpty, scope.Strip(upload.Path));

    /// <summary>The id, for <see cref="StoreFiles.ResumeUploadAsync"/>.</summary>
    public string Id => _commit.Id;

    /// <summary>The path that the file will have.</summary>
    public string Path { get; }

    /// <summary>The prefix of the namespace view.</summary>
    internal string Prefix => _scope.Prefix;

    /// <summary>The options of the commit.</summary>
    internal FileWriteOptions Options => _options;

    /// <summary>The content that a commit chooses now.</summary>
    /// <exception cref="InvalidOperationException">A write of the whole content has not completed.</exception>
    internal UploadCommit Commit => _isIncomplete
        ? throw new InvalidOperationException($"{nameof(WriteAsync)} has failed or is still running, so the file would be incomplete. Call it again first.")
        : _commit;

    /// <summary>Makes the rest of a stream the content of the upload. Parts that the store has with the same size and checksum are not sent.</summary>
    /// <param name="source">The whole content, also when the upload is resumed. The caller disposes of it.</param>
    /// <param name="cancellationToken">Stops the transfer. The parts that have arrived are kept.</param>
    public async ValueTask WriteAsync(Stream source, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(source);
        (var isEmpty, _isEmpty, _isIncomplete) = (_isEmpty, false, true);
        var parts = new PartWriter(
            _scope.Transport, _options, StoreFiles.RemainingLengthOf(source),
            async end => (Id, isEmpty ? [] : await ListPartsAsync(end).ConfigureAwait(false)));
        await using (parts.ConfigureAwait(false))
        {
            await parts.WriteAsync(source, cancellationToken).ConfigureAwait(_scope.KeepsContext);
            _commit = await parts.FinishAsync(cancellationToken).ConfigureAwait(_scope.KeepsContext);
            _isIncomplete = false;
        }
    }

    /// <summary>Sends one part, or replaces it. A commit after this call takes all parts of the upload, in the order of their numbers.</summary>
    /// <param name="number">From 1 to <see cref="FileLimits.MaxParts"/>.</param>
    /// <param name="bytes">The bytes. Do not modify them until the call completes.</param>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="number"/> is out of range.</exception>
    public ValueTask<FilePartInfo> WritePartAsync(int number, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken = default)
    {
        Arguments.InRange(number, 1, FileLimits.MaxParts);
        (_commit, _isEmpty) = (new UploadCommit(Id), false);
        return _scope.Transport.PutPartAsync(Id, number, FileBytes.Of(bytes), _options.Timeout, cancellationToken);
    }

    /// <summary>Returns the parts that the store has, in the order of their numbers.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.UploadNotFound"/>: the upload has ended.</exception>
    public async ValueTask<ImmutableArray<FilePartInfo>> ListPartsAsync(CancellationToken cancellationToken = default) =>
        (await _scope.Transport.FindUploadAsync(Id, _options.Timeout, cancellationToken).ConfigureAwait(false))?.Parts
            ?? throw new StoreException(ErrorCode.UploadNotFound, $"The upload {Id} has been committed or aborted, or has expired.");

    /// <summary>Creates or replaces the file atomically, with the condition, time to live and lease that this object was created with.</summary>
    /// <remarks>After <see cref="ErrorCode.OutcomeUnknown"/>, call it again to get the result. It takes effect at most once.</remarks>
    /// <param name="cancellationToken">Stops waiting for the result. The commit may still take effect.</param>
    /// <exception cref="InvalidOperationException"><see cref="WriteAsync"/> has not completed.</exception>
    public ValueTask<FileWriteResult> CommitAsync(CancellationToken cancellationToken = default) =>
        _scope.WriteAsync(_scope.Transport.CommitUploadAsync(Commit, _options, cancellationToken));

    /// <summary>Ends the upload and frees its space. It never affects a file.</summary>
    /// <param name="cancellationToken">Stops waiting for the result.</param>
    /// <returns>False if the upload had already ended.</returns>
    public ValueTask<bool> AbortAsync(CancellationToken cancellationToken = default) =>
        _scope.Transport.AbortUploadAsync(Id, _options.Timeout, cancellationToken);
}
