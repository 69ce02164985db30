using System.Buffers.Binary;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Blocks;

/// <summary>The layout of a frame, which is the same on disks and on links. Numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// 0  4  CRC-32C of the block id (8), the frame number (4) and all of the frame from byte 4
/// 4  1  codec: 1 none, 2 Zstandard
/// 5  1  cipher: 1 none, 2 AES-256-GCM
/// 6  2  the number of plain bytes, less one
/// 8  n  the plain bytes, compressed and then encrypted
///    16 the authentication tag, if there is a cipher. The nonce is the frame number in 12 bytes, and bytes 4 to 7 are the associated data
/// </code>
/// </remarks>
internal static class FrameFormat
{
    /// <summary>The number of plain bytes in every frame but the last of a block.</summary>
    public const int PlainBytes = 64 * 1024;

    public const int HeaderBytes = 8;
    public const int TagBytes = 16;
    public const int NonceBytes = 12;
    public const int KeyBytes = 32;
    public const int MaxOverheadBytes = HeaderBytes + TagBytes;

    /// <summary>The maximum length of an encoded frame.</summary>
    public const int MaxBytes = PlainBytes + MaxOverheadBytes;

    private const int ChecksumBytes = sizeof(uint);
    private const byte None = 1;
    private const byte Zstandard = 2;
    private const byte AesGcm = 2;

    /// <summary>Returns whether the bytes are the given frame of the given block, unchanged. It needs no key.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> frame, BlockShape block, int number) =>
        frame.Length is > HeaderBytes and <= MaxBytes
        && frame[4] is None or Zstandard
        && frame[5] is None or AesGcm
        && number >= 0 && number < block.FrameCount
        && BinaryPrimitives.ReadUInt16LittleEndian(frame[6..]) + 1 == block.PlainBytesOf(number)
        && BinaryPrimitives.ReadUInt32LittleEndian(frame) == ChecksumOf(frame, block.Id, number);

    public static bool IsCompressed(ReadOnlySpan<byte> frame) => frame[4] == Zstandard;

    public static bool IsEncrypted(ReadOnlySpan<byte> frame) => frame[5] == AesGcm;

    public static ReadOnlySpan<byte> AssociatedDataOf(ReadOnlySpan<byte> frame) => frame[ChecksumBytes..HeaderBytes];

    public static void WriteHeader(Span<byte> frame, bool isCompressed, bool isEncrypted, int plainBytes)
    {
        frame[4] = isCompressed ? Zstandard : None;
        frame[5] = isEncrypted ? AesGcm : None;
        BinaryPrimitives.WriteUInt16LittleEndian(frame[6..], checked((ushort)(plainBytes - 1)));
    }

    public static void WriteNonce(Span<byte> nonce, int number)
    {
        nonce.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(nonce, number);
    }

    public static void WriteChecksum(Span<byte> frame, BlockId block, int number) =>
        BinaryPrimitives.WriteUInt32LittleEndian(frame, ChecksumOf(frame, block, number));

    private static uint ChecksumOf(ReadOnlySpan<byte> frame, BlockId block, int number)
    {
        Span<byte> place = stackalloc byte[sizeof(ulong) + sizeof(int)];
        BinaryPrimitives.WriteUInt64LittleEndian(place, block.Value);
        BinaryPrimitives.WriteInt32LittleEndian(place[sizeof(ulong)..], number);
        return Castagnoli.Append(Castagnoli.Append(0, place), frame[ChecksumBytes..]);
    }
}
