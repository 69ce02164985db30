using OrleansStore.Files.Contents;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Uploads;

/// <summary>How a caller refers to an upload.</summary>
/// <param name="Id">The id of the upload.</param>
/// <param name="Path">The path that the upload must have; null for any.</param>
internal sealed record UploadName(string Id, string? Path = null)
{
    /// <summary>Reads the upload.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.UploadNotFound"/>.</exception>
    public async ValueTask<StoreFileInfo> FindAsync(FileRecords records, CancellationToken cancellationToken) =>
        await ReadAsync(records, ContentKind.Upload, cancellationToken) is { } upload ? Checked(UploadRecords.FileOf(upload)) : throw FilePlan.UploadGone();

    /// <summary>Reads the upload at the nearest replica; null if that lacks it. It may have ended, but nothing else except its expiry ever changes.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.UploadNotFound"/>.</exception>
    public async ValueTask<StoreFileInfo?> FindNearbyAsync(FileRecords records, CancellationToken cancellationToken) =>
        ContentId.TryParse(Id, out var content)
        && await records.GetAsync(ContentKeys.Of(ContentKind.Upload, content), ReadConsistency.Eventual, cancellationToken) is { } upload
            ? Checked(UploadRecords.FileOf(upload))
            : null;

    /// <summary>Reads the upload, or the file that its commit wrote if that was recent.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.UploadNotFound"/>.</exception>
    public async ValueTask<(StoreFileInfo File, bool IsCommitted)> FindOpenOrCommittedAsync(FileRecords records, CancellationToken cancellationToken) =>
        await ReadAsync(records, ContentKind.Upload, cancellationToken) is { } upload ? (Checked(UploadRecords.FileOf(upload)), false)
        : await ReadAsync(records, ContentKind.Leftover, cancellationToken) is { } leftover ? (Checked(Leftover.FileOf(leftover)), true)
        : throw FilePlan.UploadGone();

    private ValueTask<StoreRecord?> ReadAsync(FileRecords records, ContentKind kind, CancellationToken cancellationToken) =>
        ContentId.TryParse(Id, out var content) ? records.GetAsync(ContentKeys.Of(kind, content), cancellationToken) : default;

    private StoreFileInfo Checked(StoreFileInfo upload) => upload.IsPlainPut || (Path ?? upload.Path) != upload.Path ? throw FilePlan.UploadGone() : upload;
}
