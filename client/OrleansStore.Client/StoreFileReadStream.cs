using OrleansStore.Client.Files;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>A seekable stream of one version of a file. Not safe for concurrent use.</summary>
/// <remarks>
/// <para>If an endpoint fails, the stream continues through another one at the same position. That, and a read after a seek, needs the version to be under its
/// path still, or to have been replaced or deleted within the keyspace's history. Otherwise the read throws <see cref="StoreException"/> with
/// <see cref="ErrorCode.Compacted"/>.</para>
/// <para>If all bytes are read in order, the last read verifies the checksum of the file. It throws <see cref="StoreException"/> with
/// <see cref="ErrorCode.ChecksumMismatch"/> instead of returning the last bytes.</para>
/// </remarks>
public sealed class StoreFileReadStream : Stream
{
    // The number of downloads in a row that may end without a byte. Opening each of them has retries of its own.
    private const int MaxFruitlessDownloads = 6;

    // To skip this few bytes, reading them is cheaper than a new request.
    private const int MaxSkipBytes = 256 * 1024;

    private readonly FileScope _scope;
    private readonly TimeSpan? _timeout;
    private IFileDownload? _download;
    private long _downloadPosition;
    private long _position;
    private bool _isDisposed;

    // The checksum of the first bytes of the file, and how many they are.
    private uint _crc32C;
    private long _checked;

    /// <param name="scope">The transport and the namespace.</param>
    /// <param name="info">The version, with the path that the caller sees.</param>
    /// <param name="download">A download from the first byte, which this object then owns; null to start one with the first read.</param>
    /// <param name="timeout">The timeout for starting a download; null for the default.</param>
    internal StoreFileReadStream(FileScope scope, StoreFileInfo info, IFileDownload? download, TimeSpan? timeout) =>
        (_scope, Info, _download, _timeout) = (scope, info, download, timeout);

    /// <summary>The version that this stream reads.</summary>
    public StoreFileInfo Info { get; }

    /// <inheritdoc/>
    public override bool CanRead => !_isDisposed;

    /// <inheritdoc/>
    public override bool CanSeek => !_isDisposed;

    /// <inheritdoc/>
    public override bool CanWrite => false;

    /// <inheritdoc/>
    public override long Length => Info.Size;

    /// <inheritdoc/>
    public override long Position
    {
        get => _position;
        set => _position = Arguments.InRange(value, 0, long.MaxValue);
    }

    /// <inheritdoc/>
    /// <exception cref="StoreException">No endpoint served the bytes in time, the file is damaged, or the version is no longer available.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        cancellationToken.ThrowIfCancellationRequested();
        if (buffer.IsEmpty || _position >= Length)
        {
            return 0;
        }

        for (var failures = 0; ; failures++)
        {
            try
            {
                var read = await ReadOnceAsync(buffer[..(int)Math.Min(buffer.Length, Length - _position)], cancellationToken)
                    .ConfigureAwait(_scope.KeepsContext);
                Verify(buffer.Span[..read]);
                _position += read;
                return read;
            }
            catch (IOException e) when (failures == MaxFruitlessDownloads)
            {
                throw new StoreException(ErrorCode.Unavailable, $"The download keeps breaking off at byte {_position}. {e.Message}", isTransient: true, e);
            }
            catch (IOException)
            {
                var retries = _scope.Transport.Retries;
                await Task.Delay(retries.Backoff(failures), retries.Time, cancellationToken).ConfigureAwait(_scope.KeepsContext);
            }
        }
    }

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(Slice(buffer, offset, count), cancellationToken).AsTask();

    /// <summary>Reads bytes, and blocks the thread until they arrive. Prefer <see cref="ReadAsync(Memory{byte}, CancellationToken)"/>.</summary>
    /// <exception cref="InvalidOperationException">The caller is a grain that reaches the store through grains.</exception>
    public override int Read(byte[] buffer, int offset, int count) => Blocking.Run(_scope.KeepsContext, () => ReadAsync(Slice(buffer, offset, count)));

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var target = origin switch
        {
            SeekOrigin.Begin => offset,
            SeekOrigin.Current => _position + offset,
            SeekOrigin.End => Length + offset,
            _ => throw new ArgumentOutOfRangeException(nameof(origin), origin, "Unknown origin."),
        };
        return _position = target >= 0 ? target : throw new IOException($"The position {target} is before the start of the file.");
    }

    /// <summary>Does nothing.</summary>
    public override void Flush()
    {
    }

    /// <summary>Not supported.</summary>
    public override void SetLength(long value) => throw new NotSupportedException("The stream is read-only.");

    /// <summary>Not supported.</summary>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException("The stream is read-only.");

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        _download?.Dispose();
        _download = null;
        base.Dispose(disposing);
    }

    private static Memory<byte> Slice(byte[] buffer, int offset, int count)
    {
        ValidateBufferArguments(buffer, offset, count);
        return buffer.AsMemory(offset, count);
    }

    private async ValueTask<int> ReadOnceAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // The field stays empty while the download is in use, so a download that has failed or was cancelled is never used again.
        (var download, _download) = (_download, null);
        try
        {
            if (download is null || _position - _downloadPosition is < 0 or > MaxSkipBytes)
            {
                download?.Dispose();
                download = null;
                download = await OpenAsync(cancellationToken).ConfigureAwait(_scope.KeepsContext);
                _downloadPosition = _position;
            }

            while (true)
            {
                var skip = (int)Math.Min(_position - _downloadPosition, buffer.Length);
                var read = await download.ReadAsync(skip > 0 ? buffer[..skip] : buffer, cancellationToken).ConfigureAwait(_scope.KeepsContext);
                _downloadPosition += read > 0 ? read : throw new EndOfStreamException("The response ended before the file did.");
                if (skip == 0)
                {
                    (_download, download) = _isDisposed ? (null, download) : (download, (IFileDownload?)null);
                    return read;
                }
            }
        }
        finally
        {
            download?.Dispose();
        }
    }

    private async ValueTask<IFileDownload> OpenAsync(CancellationToken cancellationToken)
    {
        var options = new ReadOptions { Revision = Info.Revision, Timeout = _timeout };
        var download = await _scope.Transport.OpenAsync(_scope.Qualify(Info.Path), _position, options, cancellationToken).ConfigureAwait(false);
        if (download is { File: var file } && (file.Revision, file.Size, file.Crc32C) == (Info.Revision, Info.Size, Info.Crc32C))
        {
            return download;
        }

        download?.Dispose();
        throw new StoreException(ErrorCode.Compacted, $"Version {Info.Revision} of the file is no longer available. Open the file again.");
    }

    private void Verify(ReadOnlySpan<byte> bytes)
    {
        if (_position > _checked || _position + bytes.Length <= _checked)
        {
            return;
        }

        var (crc32C, end) = (Castagnoli.Append(_crc32C, bytes[(int)(_checked - _position)..]), _position + bytes.Length);
        (_crc32C, _checked) = end < Length || crc32C == Info.Crc32C ? (crc32C, end) : throw new StoreException(
            ErrorCode.ChecksumMismatch,
            $"The bytes that arrived have the checksum {crc32C:x8}, but the file has {Info.Crc32C:x8}. Discard them, and read the file again.");
    }
}
