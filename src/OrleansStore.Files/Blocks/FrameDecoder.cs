using System.Security.Cryptography;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Blocks;

/// <summary>Verifies and decodes the frames of one block, in any order and from any copy. Not safe for concurrent use.</summary>
internal sealed class FrameDecoder(BlockPool pool, BlockRecord block) : IDisposable
{
    private readonly BlockShape _shape = BlockShape.Of(block);
    private readonly AesGcm? _cipher = block.Key.IsEmpty ? null : new AesGcm(block.Key.Span, FrameFormat.TagBytes);

    /// <summary>Verifies a frame and decodes it in place. The caller must be its only owner. Afterwards the frame holds no encoded bytes.</summary>
    /// <param name="frame">The encoded frame.</param>
    /// <param name="number">Its number in the block.</param>
    /// <param name="plain">The plain bytes, which are valid until the frame is disposed of or filled again.</param>
    /// <returns>False if the frame is damaged, or belongs to another place or block.</returns>
    public bool TryDecode(Frame frame, int number, out ReadOnlyMemory<byte> plain)
    {
        plain = default;
        var bytes = frame.Buffer.AsSpan(0, frame.Length);
        frame.Length = 0;

        // The record decides whether the block is encrypted. Otherwise a plain frame with a matching checksum could replace an authenticated one.
        if (!FrameFormat.IsIntact(bytes, _shape, number) || FrameFormat.IsEncrypted(bytes) != (_cipher is not null))
        {
            return false;
        }

        var length = bytes.Length - FrameFormat.HeaderBytes - (_cipher is null ? 0 : FrameFormat.TagBytes);
        var plainBytes = _shape.PlainBytesOf(number);
        if (length <= 0 || (_cipher is not null && !TryDecrypt(_cipher, bytes, number, length)))
        {
            return false;
        }

        if (FrameFormat.IsCompressed(bytes) ? !pool.Compressors.TryDecompress(frame, length, plainBytes) : length != plainBytes)
        {
            return false;
        }

        plain = frame.Buffer.AsMemory(FrameFormat.HeaderBytes, plainBytes);
        return true;
    }

    public void Dispose() => _cipher?.Dispose();

    private static bool TryDecrypt(AesGcm cipher, Span<byte> frame, int number, int length)
    {
        Span<byte> nonce = stackalloc byte[FrameFormat.NonceBytes];
        FrameFormat.WriteNonce(nonce, number);
        var payload = frame.Slice(FrameFormat.HeaderBytes, length);
        try
        {
            cipher.Decrypt(nonce, payload, frame[^FrameFormat.TagBytes..], payload, FrameFormat.AssociatedDataOf(frame));
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }
}
