using System.Buffers;
using System.Collections.Immutable;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Files;

/// <summary>Cuts a sequence of bytes into the parts of an upload, and sends a few parts at a time. Not safe for concurrent use.</summary>
/// <remarks>
/// A part stays in memory until the store has confirmed it, so it can be sent again through another endpoint. A part is sent only when a byte follows it. A
/// file of one part therefore needs no upload, and its owner can take it from <see cref="OnlyPart"/>.
/// </remarks>
/// <param name="transport">The transport.</param>
/// <param name="options">The timeout, the part size and the receiver of progress.</param>
/// <param name="length">The expected length; null if it is not known.</param>
/// <param name="begin">Returns the id of the upload, and the parts that it has already. It is called before the first part is sent.</param>
internal sealed class PartWriter(
    IFileTransport transport, FileWriteOptions options, long? length, Func<CancellationToken, ValueTask<(string Id, ImmutableArray<FilePartInfo> Parts)>> begin)
    : IAsyncDisposable
{
    private const int FirstBufferBytes = 16 * 1024;
    private const int BufferGrowth = 8;

    // Parts are sent in parallel, so that the connection stays busy while the store syncs one. Larger parts go one at a time, to bound the memory.
    private const int MaxPartsInFlight = 3;
    private const int MaxBytesInFlight = MaxPartsInFlight * FileLimits.MaxBlockBytes;

    private readonly PartSizes _sizes = PartSizes.For(options.PartBytes, length);
    private readonly Queue<Task<FilePartInfo>> _sending = new();
    private readonly List<FilePartInfo> _confirmed = [];
    private readonly CancellationTokenSource _stop = new();
    private Dictionary<int, FilePartInfo> _stored = [];
    private byte[] _buffer = [];
    private int _filled;
    private int _number = 1;
    private uint _crc32C;
    private long _confirmedBytes;

    /// <summary>The id of the upload; null while no part has been sent.</summary>
    public string? UploadId { get; private set; }

    /// <summary>The number of bytes written so far.</summary>
    public long Length { get; private set; }

    /// <summary>All bytes, if no part has been sent; otherwise null. They are valid until this object is disposed of.</summary>
    public FileBytes? OnlyPart => UploadId is null ? FileBytes.Of(_buffer.AsMemory(0, _filled)) : null;

    private int PartBytes => _sizes.Of(_number);

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        while (!bytes.IsEmpty)
        {
            if (_filled == PartBytes)
            {
                await SendAsync(cancellationToken).ConfigureAwait(transport.KeepsContext);
            }

            var free = GetFreeSpace(bytes.Length);
            var count = Math.Min(free.Length, bytes.Length);
            bytes[..count].CopyTo(free);
            bytes = bytes[count..];
            Advance(count);
        }
    }

    /// <summary>Writes the rest of a stream. The stream fills the buffers directly.</summary>
    public async ValueTask WriteAsync(Stream source, CancellationToken cancellationToken)
    {
        var next = new byte[1];
        while (true)
        {
            var isFull = _filled == PartBytes;
            var read = await source.ReadAsync(isFull ? next : GetFreeSpace(1), cancellationToken).ConfigureAwait(transport.KeepsContext);
            if (read == 0)
            {
                return;
            }

            if (isFull)
            {
                await WriteAsync(next, cancellationToken).ConfigureAwait(transport.KeepsContext);
            }
            else
            {
                Advance(read);
            }
        }
    }

    /// <summary>Sends the last part, and waits until the store has all of them.</summary>
    public async ValueTask<UploadCommit> FinishAsync(CancellationToken cancellationToken)
    {
        if (_filled > 0 || _number == 1)
        {
            await SendAsync(cancellationToken).ConfigureAwait(transport.KeepsContext);
        }

        while (_sending.Count > 0)
        {
            await ConfirmOldestAsync(cancellationToken).ConfigureAwait(transport.KeepsContext);
        }

        return new UploadCommit(UploadId!, [.. _confirmed], _crc32C);
    }

    /// <summary>Stops the parts that are under way, and releases the buffers.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);

        // Parts remain only after a failure or an abort, so their results no longer matter.
        await ((Task)Task.WhenAll(_sending)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        Release(_buffer);
        _buffer = [];
    }

    private static void Release(byte[] buffer)
    {
        if (buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void Advance(int count) => (_filled, Length) = (_filled + count, Length + count);

    // The first buffer grows with the file, so that a small file takes little memory.
    private Memory<byte> GetFreeSpace(int wanted)
    {
        if (_filled == _buffer.Length)
        {
            var needed = Math.Max(Math.Max(FirstBufferBytes, (length ?? 0) + 1), Math.Max((long)_filled * BufferGrowth, (long)_filled + wanted));
            var larger = ArrayPool<byte>.Shared.Rent(_number > 1 ? PartBytes : (int)Math.Min(needed, PartBytes));
            _buffer.CopyTo(larger, 0);
            Release(_buffer);
            _buffer = larger;
        }

        return _buffer.AsMemory(_filled, Math.Min(_buffer.Length, PartBytes) - _filled);
    }

    private async ValueTask SendAsync(CancellationToken cancellationToken)
    {
        if (_number > FileLimits.MaxParts)
        {
            throw new StoreException(
                ErrorCode.ValueTooLarge,
                $"The file needs more than {FileLimits.MaxParts} parts after {Length} bytes. Set a larger {nameof(FileWriteOptions.PartBytes)}.");
        }

        if (UploadId is null)
        {
            (UploadId, var parts) = await begin(cancellationToken).ConfigureAwait(transport.KeepsContext);
            _stored = parts.ToDictionary(static part => part.Number);
        }

        var window = Math.Clamp(MaxBytesInFlight / PartBytes, 1, MaxPartsInFlight);
        while (_sending.TryPeek(out var oldest) && (oldest.IsCompleted || _sending.Count >= window))
        {
            await ConfirmOldestAsync(cancellationToken).ConfigureAwait(transport.KeepsContext);
        }

        _crc32C = Castagnoli.Append(_crc32C, _buffer.AsSpan(0, _filled));
        _sending.Enqueue(SendPartAsync(UploadId, _number++, _buffer, _filled));
        (_buffer, _filled) = ([], 0);
    }

    private async Task<FilePartInfo> SendPartAsync(string id, int number, byte[] buffer, int count)
    {
        var bytes = FileBytes.Of(buffer.AsMemory(0, count));
        var part = _stored.TryGetValue(number, out var stored) && stored.Size == count && stored.Crc32C == bytes.Crc32C
            ? stored
            : await transport.PutPartAsync(id, number, bytes, options.Timeout, _stop.Token).ConfigureAwait(false);
        Release(buffer);
        return part;
    }

    private async ValueTask ConfirmOldestAsync(CancellationToken cancellationToken)
    {
        var part = await _sending.Peek().WaitAsync(cancellationToken).ConfigureAwait(transport.KeepsContext);
        _ = _sending.Dequeue();
        _confirmed.Add(part);
        _confirmedBytes += part.Size;
        options.Progress?.Report(_confirmedBytes);
    }
}
