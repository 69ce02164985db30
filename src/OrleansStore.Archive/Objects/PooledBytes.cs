using System.Buffers;

namespace OrleansStore.Archive.Objects;

/// <summary>A buffer from the shared pool. Chunks are large objects, and allocating each one would cause full garbage collections in the server.</summary>
/// <param name="length">The number of bytes.</param>
/// <param name="isRare">Whether to bypass the pool, which would round the size up to a power of two and keep the buffer.</param>
internal sealed class PooledBytes(int length, bool isRare = false) : IDisposable
{
    private readonly bool _isPooled = !isRare;
    private byte[]? _array = isRare ? new byte[length] : ArrayPool<byte>.Shared.Rent(length);

    /// <summary>The number of bytes in use. It can only be reduced.</summary>
    public int Length { get; set; } = length;

    public Memory<byte> Memory => _array.AsMemory(0, Length);

    public Span<byte> Span => _array.AsSpan(0, Length);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _array, null) is { } array && _isPooled)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
    }
}
