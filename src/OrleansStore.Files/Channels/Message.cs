using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using OrleansStore.Files.Blocks;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Files.Channels;

/// <summary>A message that waits to be sent, and the wire format of all messages.</summary>
/// <remarks>
/// Numbers are little-endian. A failure is an error code (2 bytes), followed by its message in UTF-8.
/// <code>
/// offset size
///      0    1  kind
///      1    4  stream
///      5    4  n, the length of the payload
///      9    4  CRC-32C of bytes [0, 9) and the payload. It leaves out a frame, which has its own checksum
///     13    n  payload
/// </code>
/// </remarks>
/// <param name="Kind">The kind.</param>
/// <param name="Payload">The payload.</param>
/// <param name="Frame">The frame that holds the payload, if any. The message is one of its owners.</param>
internal readonly record struct Message(MessageKind Kind, ReadOnlyMemory<byte> Payload, Frame? Frame = null)
{
    public const int HeaderBytes = 13;
    public const int MaxPayloadBytes = (1 << 20) + 1024;

    private const int CheckedBytes = 9;

    /// <summary>Takes the first message from a buffer, unless it is incomplete.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a message.</exception>
    public static bool TryRead(ref ReadOnlySequence<byte> buffer, out MessageKind kind, out uint stream, out ReadOnlySequence<byte> payload)
    {
        (kind, stream, payload) = (default, 0, default);
        if (buffer.Length < HeaderBytes)
        {
            return false;
        }

        Span<byte> header = stackalloc byte[HeaderBytes];
        buffer.Slice(0, HeaderBytes).CopyTo(header);
        (kind, stream) = ((MessageKind)header[0], BinaryPrimitives.ReadUInt32LittleEndian(header[1..]));
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header[5..]);
        if (kind is < MessageKind.Open or > MessageKind.Ping || length > (kind == MessageKind.Frame ? FrameFormat.MaxBytes : MaxPayloadBytes))
        {
            throw new InvalidDataException($"a message of kind {header[0]} declares {length} bytes");
        }

        if (buffer.Length < HeaderBytes + length)
        {
            return false;
        }

        payload = buffer.Slice(HeaderBytes, length);
        var checksum = Crc32C.Compute(header[..CheckedBytes]);
        foreach (var segment in kind == MessageKind.Frame ? ReadOnlySequence<byte>.Empty : payload)
        {
            checksum = Crc32C.Append(checksum, segment.Span);
        }

        buffer = buffer.Slice(payload.End);
        return checksum == BinaryPrimitives.ReadUInt32LittleEndian(header[CheckedBytes..])
            ? true
            : throw new InvalidDataException("a message has a wrong checksum");
    }

    /// <summary>Encodes a failure, or success if it is null.</summary>
    public static byte[] EncodeFailure(StoreException? failure) =>
        failure is null ? [] : [(byte)((int)failure.Code & 0xFF), (byte)((int)failure.Code >> 8), .. Encoding.UTF8.GetBytes(failure.Message)];

    public static StoreException? DecodeFailure(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return null;
        }

        var code = bytes.Length >= 2 ? (ErrorCode)BinaryPrimitives.ReadUInt16LittleEndian(bytes) : throw new InvalidDataException("a failure has no code");
        return new StoreException(code, Encoding.UTF8.GetString(bytes[2..]), isTransient: code != ErrorCode.FileDamaged);
    }

    public void Write(IBufferWriter<byte> output, uint stream)
    {
        var header = output.GetSpan(HeaderBytes);
        header[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt32LittleEndian(header[1..], stream);
        BinaryPrimitives.WriteInt32LittleEndian(header[5..], Payload.Length);
        var checksum = Crc32C.Compute(header[..CheckedBytes]);
        BinaryPrimitives.WriteUInt32LittleEndian(header[CheckedBytes..], Kind == MessageKind.Frame ? checksum : Crc32C.Append(checksum, Payload.Span));
        output.Advance(HeaderBytes);
        output.Write(Payload.Span);
    }
}
