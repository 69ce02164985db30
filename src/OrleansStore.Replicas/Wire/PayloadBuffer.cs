using System.Buffers;

namespace OrleansStore.Service.Wire;

/// <summary>
/// A buffer in which a payload is encoded before it is sent. It uses pooled memory, so that sending a large value does not create garbage for each destination.
/// </summary>
/// <remarks>Not thread-safe. The written bytes are valid until <see cref="Reset"/>.</remarks>
internal sealed class PayloadBuffer : IBufferWriter<byte>
{
    private const int InitialBytes = 256;

    // A buffer up to this size is reused for the next payload.
    private const int MaxKeptBytes = 64 * 1024;

    private byte[] _bytes = [];

    /// <summary>How many bytes were written.</summary>
    public int WrittenCount { get; private set; }

    /// <summary>The written bytes.</summary>
    public ReadOnlySpan<byte> WrittenSpan => _bytes.AsSpan(0, WrittenCount);

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_bytes.Length - WrittenCount));
        WrittenCount += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureCapacity(sizeHint);
        return _bytes.AsMemory(WrittenCount);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureCapacity(sizeHint);
        return _bytes.AsSpan(WrittenCount);
    }

    /// <summary>Empties the buffer, and returns a large array to the pool.</summary>
    public void Reset()
    {
        WrittenCount = 0;
        if (_bytes.Length > MaxKeptBytes)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = [];
        }
    }

    private void EnsureCapacity(int sizeHint)
    {
        if (_bytes.Length - WrittenCount >= Math.Max(sizeHint, 1))
        {
            return;
        }

        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(WrittenCount + sizeHint, Math.Max(InitialBytes, 2 * WrittenCount)));
        WrittenSpan.CopyTo(larger);
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = larger;
    }
}
