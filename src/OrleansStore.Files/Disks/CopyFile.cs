using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Files.Blocks;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>The layout of the file that holds one copy. All copies of a block have the same bytes. Numbers are little-endian.</summary>
/// <remarks>
/// <code>
///  0  4        "OSBK"
///  4  2        format version: 1
///  6  2        the number of frames, n
///  8  8        block id
/// 16  4        the number of plain bytes
/// 20  4(n + 1) index: the offset of each frame in the file, and then the length of the file
///     ...      the frames
/// </code>
/// The head has no checksum. Its first 20 bytes follow from the block record, and a wrong offset fails the checksums of the frames on either side of it. Reads
/// use only the offsets that they need, so damage to the head costs at most two frames.
/// </remarks>
internal static class CopyFile
{
    private const ushort Version = 1;
    private const int HeaderBytes = 20;
    private const int OffsetBytes = sizeof(int);

    /// <summary>Returns the header and the index of a block. The index has only its first offset, which is the length of the result.</summary>
    public static byte[] CreateHead(BlockShape block)
    {
        var head = new byte[PlaceOfOffset(block.FrameCount + 1)];
        "OSBK"u8.CopyTo(head);
        BinaryPrimitives.WriteUInt16LittleEndian(head.AsSpan(4), Version);
        BinaryPrimitives.WriteUInt16LittleEndian(head.AsSpan(6), (ushort)block.FrameCount);
        BinaryPrimitives.WriteUInt64LittleEndian(head.AsSpan(8), block.Id.Value);
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(16), block.Length);
        SetOffset(head, 0, head.Length);
        return head;
    }

    public static void SetOffset(Span<byte> head, int frame, int offset) => BinaryPrimitives.WriteInt32LittleEndian(head[PlaceOfOffset(frame)..], offset);

    /// <summary>Reads consecutive frames. A frame that cannot be located or read gets the length 0.</summary>
    public static async ValueTask ReadAsync(IFile file, int firstFrame, ReadOnlyMemory<Frame> frames)
    {
        // If the index is cut short, the offsets that are missing stay 0 and locate no frame.
        var index = new byte[(frames.Length + 1) * OffsetBytes];
        await TryReadAsync(file, PlaceOfOffset(firstFrame), index);
        for (var i = 0; i < frames.Length; i++)
        {
            var frame = frames.Span[i];
            frame.Length = await ReadFrameAsync(file, index.AsMemory(i * OffsetBytes), frame.Buffer);
        }
    }

    /// <summary>Returns whether every byte of the file is as it was written.</summary>
    public static async ValueTask<bool> IsIntactAsync(IFile file, BlockShape block)
    {
        var expected = CreateHead(block);
        var head = new byte[expected.Length];
        if (!await TryReadAsync(file, 0, head)
            || !head.AsSpan(0, PlaceOfOffset(1)).SequenceEqual(expected.AsSpan(0, PlaceOfOffset(1)))
            || BinaryPrimitives.ReadInt32LittleEndian(head.AsSpan(^OffsetBytes)) != await file.GetLengthAsync())
        {
            return false;
        }

        var buffer = ArrayPool<byte>.Shared.Rent(FrameFormat.MaxBytes);
        try
        {
            for (var number = 0; number < block.FrameCount; number++)
            {
                var length = await ReadFrameAsync(file, head.AsMemory(PlaceOfOffset(number)), buffer);
                if (!FrameFormat.IsIntact(buffer.AsSpan(0, length), block, number))
                {
                    return false;
                }
            }

            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Returns whether the first frame can be found and is encrypted. All frames of a block have the same cipher.</summary>
    public static async ValueTask<bool> IsEncryptedAsync(IFile file)
    {
        var (offset, header) = (new byte[OffsetBytes], new byte[FrameFormat.HeaderBytes]);
        return await TryReadAsync(file, PlaceOfOffset(0), offset)
            && await TryReadAsync(file, BinaryPrimitives.ReadUInt32LittleEndian(offset), header)
            && FrameFormat.IsEncrypted(header);
    }

    private static int PlaceOfOffset(int frame) => HeaderBytes + (frame * OffsetBytes);

    private static async ValueTask<int> ReadFrameAsync(IFile file, ReadOnlyMemory<byte> offsets, byte[] buffer)
    {
        long start = BinaryPrimitives.ReadUInt32LittleEndian(offsets.Span);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(offsets.Span[OffsetBytes..]) - start;
        return length is > 0 and <= FrameFormat.MaxBytes && await TryReadAsync(file, start, buffer.AsMemory(0, (int)length)) ? (int)length : 0;
    }

    private static async ValueTask<bool> TryReadAsync(IFile file, long offset, Memory<byte> buffer)
    {
        try
        {
            return await file.ReadAsync(offset, buffer) == buffer.Length;
        }
        catch (IOException)
        {
            // An unreadable sector is reported as damage to its frame, so that the other frames of the copy can still be used.
            return false;
        }
    }
}
