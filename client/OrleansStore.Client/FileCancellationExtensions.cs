using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Overloads that take a cancellation token in place of the options: <c>store.Files.OpenReadAsync(path, cancellationToken)</c>.</summary>
public static class FileCancellationExtensions
{
    /// <inheritdoc cref="StoreFiles.GetInfoAsync"/>
    public static ValueTask<StoreFileInfo?> GetInfoAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).GetInfoAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.OpenReadAsync"/>
    public static ValueTask<StoreFileReadStream> OpenReadAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).OpenReadAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.TryOpenReadAsync"/>
    public static ValueTask<StoreFileReadStream?> TryOpenReadAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).TryOpenReadAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.ReadAllBytesAsync"/>
    public static ValueTask<byte[]?> ReadAllBytesAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).ReadAllBytesAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.CreateAsync"/>
    public static ValueTask<StoreFileWriteStream> CreateAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).CreateAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.WriteAsync(string, Stream, FileWriteOptions?, CancellationToken)"/>
    public static ValueTask<FileWriteResult> WriteAsync(this StoreFiles files, string path, Stream content, CancellationToken cancellationToken) =>
        NotNull(files).WriteAsync(path, content, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.WriteAsync(string, ReadOnlyMemory{byte}, FileWriteOptions?, CancellationToken)"/>
    public static ValueTask<FileWriteResult> WriteAsync(
        this StoreFiles files, string path, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        NotNull(files).WriteAsync(path, content, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.AppendAsync"/>
    public static ValueTask<FileWriteResult> AppendAsync(
        this StoreFiles files, string path, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        NotNull(files).AppendAsync(path, content, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.MoveAsync"/>
    public static ValueTask<FileWriteResult> MoveAsync(this StoreFiles files, string source, string target, CancellationToken cancellationToken) =>
        NotNull(files).MoveAsync(source, target, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.CopyAsync"/>
    public static ValueTask<FileWriteResult> CopyAsync(this StoreFiles files, string source, string target, CancellationToken cancellationToken) =>
        NotNull(files).CopyAsync(source, target, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.DeleteAsync"/>
    public static ValueTask<bool> DeleteAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).DeleteAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.DeletePrefixAsync"/>
    public static ValueTask<DeletePrefixOutcome> DeletePrefixAsync(this StoreFiles files, string prefix, CancellationToken cancellationToken) =>
        NotNull(files).DeletePrefixAsync(prefix, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.UndeleteAsync"/>
    public static ValueTask<FileWriteResult> UndeleteAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).UndeleteAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.ListAsync"/>
    public static IAsyncEnumerable<FileListEntry> ListAsync(this StoreFiles files, CancellationToken cancellationToken) =>
        files.ListAsync(prefix: "", cancellationToken);

    /// <inheritdoc cref="StoreFiles.ListAsync"/>
    public static IAsyncEnumerable<FileListEntry> ListAsync(this StoreFiles files, string prefix, CancellationToken cancellationToken) =>
        NotNull(files).ListAsync(prefix, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.WatchAsync"/>
    public static IAsyncEnumerable<FileWatchEvent> WatchAsync(this StoreFiles files, CancellationToken cancellationToken) =>
        files.WatchAsync(prefix: "", cancellationToken);

    /// <inheritdoc cref="StoreFiles.WatchAsync"/>
    public static IAsyncEnumerable<FileWatchEvent> WatchAsync(this StoreFiles files, string prefix, CancellationToken cancellationToken) =>
        NotNull(files).WatchAsync(prefix, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.BeginUploadAsync"/>
    public static ValueTask<StoreUpload> BeginUploadAsync(this StoreFiles files, string path, CancellationToken cancellationToken) =>
        NotNull(files).BeginUploadAsync(path, options: null, cancellationToken);

    /// <inheritdoc cref="StoreFiles.ResumeUploadAsync"/>
    public static ValueTask<StoreUpload?> ResumeUploadAsync(this StoreFiles files, string id, CancellationToken cancellationToken) =>
        NotNull(files).ResumeUploadAsync(id, options: null, cancellationToken);
}
