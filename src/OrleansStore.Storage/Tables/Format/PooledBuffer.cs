using System.Buffers;
using System.Buffers.Binary;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>A growing buffer whose array comes from the shared pool. It is empty after its disposal, and can then be used again.</summary>
internal sealed class PooledBuffer : IDisposable
{
    // The pool keeps an array of each size for each thread, which would be too much memory for the largest values.
    private const int MaxPooledBytes = 256 << 10;

    private byte[] _array = [];

    public int Length { get; private set; }

    public int Capacity => _array.Length;

    public ArraySegment<byte> Bytes => new(_array, 0, Length);

    /// <summary>Makes room for this many more bytes.</summary>
    public void Reserve(int count)
    {
        var (length, needed) = (Length, Length + count);
        if (needed > _array.Length)
        {
            LargeArrays.MakeRoom(needed <= MaxPooledBytes ? 0 : needed);
            var larger = needed <= MaxPooledBytes ? ArrayPool<byte>.Shared.Rent(needed) : GC.AllocateUninitializedArray<byte>(needed + (needed / 16));
            Bytes.CopyTo(larger);
            Dispose();
            (_array, Length) = (larger, length);
        }
    }

    /// <summary>Appends bytes of undefined content, and returns them.</summary>
    public Span<byte> Extend(int count)
    {
        Reserve(count);
        Length += count;
        return _array.AsSpan(Length - count, count);
    }

    public void Append(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Extend(bytes.Length));

    public void AppendInt32(int value) => BinaryPrimitives.WriteInt32LittleEndian(Extend(sizeof(int)), value);

    public void RemoveFirst(int count)
    {
        Length -= count;
        _array.AsSpan(count, Length).CopyTo(_array);
    }

    public void Truncate(int length) => Length = length;

    public void Dispose()
    {
        if (_array.Length is > 0 and <= MaxPooledBytes)
        {
            ArrayPool<byte>.Shared.Return(_array);
        }

        (_array, Length) = ([], 0);
    }
}
