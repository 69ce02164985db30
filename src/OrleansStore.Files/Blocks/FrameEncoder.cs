using System.Security.Cryptography;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Blocks;

/// <summary>Encodes the frames of one block in place. Not safe for concurrent use.</summary>
/// <param name="compressors">Null if the block is not compressed.</param>
/// <param name="block">The id of the block.</param>
/// <param name="key">The key, which no other block may have; empty if the block is not encrypted.</param>
internal sealed class FrameEncoder(CompressorPool? compressors, BlockId block, ReadOnlySpan<byte> key) : IDisposable
{
    private const int MaxSkippedFrames = 32;

    private readonly AesGcm? _cipher = key.IsEmpty ? null : new AesGcm(key, FrameFormat.TagBytes);

    // After a frame that does not shrink, the next ones are not tried. Their number doubles with each further failure.
    private int _skippedFrames;
    private int _nextAttempt;

    /// <summary>Encodes the plain bytes that follow the header in the frame's buffer. A number must not be used twice, because it is the nonce.</summary>
    public void Encode(Frame frame, int number, int plainBytes)
    {
        var length = plainBytes;
        var isCompressed = TryCompress(frame, number, ref length);
        var bytes = frame.Buffer.AsSpan();
        FrameFormat.WriteHeader(bytes, isCompressed, _cipher is not null, plainBytes);
        if (_cipher is not null)
        {
            Span<byte> nonce = stackalloc byte[FrameFormat.NonceBytes];
            FrameFormat.WriteNonce(nonce, number);
            var payload = bytes.Slice(FrameFormat.HeaderBytes, length);
            _cipher.Encrypt(nonce, payload, payload, bytes.Slice(FrameFormat.HeaderBytes + length, FrameFormat.TagBytes), FrameFormat.AssociatedDataOf(bytes));
            length += FrameFormat.TagBytes;
        }

        frame.Length = FrameFormat.HeaderBytes + length;
        FrameFormat.WriteChecksum(bytes[..frame.Length], block, number);
    }

    public void Dispose() => _cipher?.Dispose();

    private bool TryCompress(Frame frame, int number, ref int length)
    {
        if (compressors is null || number < _nextAttempt)
        {
            return false;
        }

        var isCompressed = compressors.TryCompress(frame, ref length);
        _skippedFrames = isCompressed ? 0 : Math.Clamp(2 * _skippedFrames, 1, MaxSkippedFrames);
        _nextAttempt = number + 1 + _skippedFrames;
        return isCompressed;
    }
}
