using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary>Uploads one local file in two steps. A file of several parts goes into an upload that outlives an interruption.</summary>
/// <param name="files">The store.</param>
/// <param name="source">The local file, at its start.</param>
/// <param name="path">The path in the store.</param>
/// <param name="options">The options of the file and its commit.</param>
internal sealed class LocalUpload(StoreFiles files, FileStream source, string path, FileWriteOptions options)
{
    private StoreUpload? _upload;

    /// <summary>Whether the store may hold parts that a later command can use.</summary>
    public bool IsResumable => _upload is not null;

    /// <summary>Sends the parts of a long file. The path in the store does not change.</summary>
    /// <param name="resumes">Whether to continue the newest upload to the path, if there is one.</param>
    /// <param name="cancellationToken">Stops the transfer.</param>
    /// <exception cref="IOException">The local file changed meanwhile, so the parts may mix two versions of it.</exception>
    public async Task SendAsync(bool resumes, CancellationToken cancellationToken)
    {
        var before = Inspect();
        if (before.Length <= FileLimits.MaxBlockBytes)
        {
            return;
        }

        _upload = (resumes ? await FindAsync(cancellationToken) : null) ?? await files.BeginUploadAsync(path, options, cancellationToken);
        await _upload.WriteAsync(source, cancellationToken);
        if (Inspect() != before)
        {
            throw new IOException($"'{source.Name}' changed during the upload, so it was not stored. Use --resume to send only the parts that differ.");
        }
    }

    /// <summary>Creates or replaces the file in the store.</summary>
    public async ValueTask<FileWriteResult> CommitAsync(CancellationToken cancellationToken)
    {
        if (_upload is not { } upload)
        {
            return await files.WriteAsync(path, source, options, cancellationToken);
        }

        try
        {
            return await upload.CommitAsync(cancellationToken);
        }
        catch (StoreException e) when (e.Code is ErrorCode.PreconditionFailed or ErrorCode.LockLost or ErrorCode.LeaseEnded)
        {
            // The file is not wanted any more, so its parts must not occupy the disks until they expire.
            _upload = null;
            await upload.AbortAsync(cancellationToken);
            throw;
        }
    }

    private (long Length, DateTime Modified) Inspect() => (RandomAccess.GetLength(source.SafeFileHandle), File.GetLastWriteTimeUtc(source.SafeFileHandle));

    private async Task<StoreUpload?> FindAsync(CancellationToken cancellationToken)
    {
        var uploads = await files.ListUploadsAsync(path, cancellationToken).Where(upload => upload.Path == path).ToListAsync(cancellationToken);
        return uploads.MaxBy(static upload => upload.Created) is { } newest ? await files.ResumeUploadAsync(newest.Id, options, cancellationToken) : null;
    }
}
