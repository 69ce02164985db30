using System.Buffers;
using System.Buffers.Binary;
using K4os.Compression.LZ4;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>Compresses the data blocks of one table.</summary>
/// <remarks>
/// <code>
/// 2 bytes   the original length, little-endian
/// rest      an LZ4 block
/// </code>
/// </remarks>
internal sealed class BlockCompression : IDisposable
{
    /// <summary>Larger blocks stay as they are. A merge tells them by their stored length, and holds only one of them at a time.</summary>
    public const int MaxBytes = ushort.MaxValue;

    private const int MaxPause = 16;

    private readonly PooledBuffer _scratch = new();

    // After a block that does not shrink, the next 0, 1, 2 … blocks are not tried. Random data thus costs almost no time.
    private int _pause;
    private int _blocksToSkip;

    public long SavedBytes { get; private set; }

    /// <summary>Replaces the bytes of a buffer with the original of a compressed block, which may lie in that buffer.</summary>
    /// <returns>False if the block is malformed.</returns>
    public static bool TryExpand(ReadOnlySpan<byte> block, PooledBuffer target)
    {
        if (!BinaryPrimitives.TryReadUInt16LittleEndian(block, out var length) || length < block.Length)
        {
            return false;
        }

        var packed = ArrayPool<byte>.Shared.Rent(block.Length);
        block.CopyTo(packed);
        target.Truncate(0);
        var written = LZ4Codec.Decode(packed.AsSpan(sizeof(ushort)..block.Length), target.Extend(length));
        ArrayPool<byte>.Shared.Return(packed);
        return written == length;
    }

    /// <summary>Compresses the end of a buffer in place, if that saves an eighth.</summary>
    public bool TryCompress(PooledBuffer buffer, int start)
    {
        var block = buffer.Bytes.AsSpan(start);
        if (block.Length > MaxBytes || _blocksToSkip-- > 0)
        {
            return false;
        }

        _scratch.Truncate(0);
        var packed = _scratch.Extend(sizeof(ushort) + LZ4Codec.MaximumOutputSize(block.Length));
        var length = sizeof(ushort) + LZ4Codec.Encode(block, packed[sizeof(ushort)..]);
        if (length > block.Length * 7 / 8)
        {
            (_blocksToSkip, _pause) = (_pause, Math.Min(_pause + 1, MaxPause));
            return false;
        }

        BinaryPrimitives.WriteUInt16LittleEndian(packed, (ushort)block.Length);
        packed[..length].CopyTo(block);
        buffer.Truncate(start + length);
        (_blocksToSkip, _pause, SavedBytes) = (0, 0, SavedBytes + block.Length - length);
        return true;
    }

    public void Dispose() => _scratch.Dispose();
}
