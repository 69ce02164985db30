using System.Buffers;
using System.Runtime.InteropServices;

namespace OrleansStore.Storage.Files;

/// <summary>Gathers the bytes of a new file into the large, aligned writes that <see cref="IFile.BypassCache"/> needs. Calls must not overlap.</summary>
/// <param name="write">Writes to the file at an offset.</param>
/// <param name="start">The offset of the first bytes, which is within the first page. Zeros are written before it.</param>
internal sealed class PageAppender(Func<long, ReadOnlyMemory<byte>, ValueTask> write, int start = 0)
{
    private const int PageBytes = NativeCache.PageBytes;

    // The shared pool keeps a buffer for each thread that writes, so a small heap gets smaller ones.
    private static readonly int BufferBytes = (int)Math.Clamp(MemoryPlan.OfProcess(configuredBytes: null).LimitBytes >> 10, 128 << 10, 1 << 20);

    // The last, incomplete page while no array is rented.
    private readonly byte[] _rest = new byte[PageBytes];
    private byte[]? _array;
    private int _gatheredBytes = start;
    private Memory<byte> _buffer;
    private long _written;

    /// <summary>Appends bytes, which the caller owns again afterwards.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="hasMore">Whether more will follow at once. If not, the appender writes its whole pages and releases its buffer.</param>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> bytes, bool hasMore)
    {
        if (_array is null)
        {
            Rent();
        }

        do
        {
            var count = Math.Min(bytes.Length, _buffer.Length - _gatheredBytes);
            bytes[..count].CopyTo(_buffer[_gatheredBytes..]);
            bytes = bytes[count..];
            _gatheredBytes += count;
            if (_gatheredBytes == _buffer.Length || (!hasMore && _gatheredBytes >= PageBytes))
            {
                var pages = _buffer[..RoundDown(_gatheredBytes)];
                await write(_written, pages);
                _buffer[pages.Length.._gatheredBytes].CopyTo(_buffer);
                (_written, _gatheredBytes) = (_written + pages.Length, _gatheredBytes - pages.Length);
            }
        }
        while (!bytes.IsEmpty);

        if (!hasMore)
        {
            _buffer[.._gatheredBytes].CopyTo(_rest);
            ArrayPool<byte>.Shared.Return(_array!);
            (_array, _buffer) = (null, default);
        }
    }

    /// <summary>Writes all that was appended. Nothing may be appended afterwards.</summary>
    public async ValueTask FinishAsync()
    {
        await AppendAsync(default, hasMore: false);
        await write(_written, _rest.AsMemory(0, _gatheredBytes));
    }

    private static int RoundDown(int bytes) => bytes - (bytes % PageBytes);

    // Large arrays seldom move, so this one is not pinned. If it does move, its writes go through the cache.
    private void Rent()
    {
        _array = ArrayPool<byte>.Shared.Rent(BufferBytes);
        var skipped = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(_array, 0) & (PageBytes - 1));
        _buffer = _array.AsMemory(skipped, RoundDown(_array.Length - skipped));
        _rest.AsSpan(0, _gatheredBytes).CopyTo(_buffer.Span);
    }
}
