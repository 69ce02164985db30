using System.Buffers.Binary;

namespace OrleansStore.Contract.Multiplexing;

/// <summary>One frame of a multiplexed connection.</summary>
/// <remarks>
/// Numbers are little-endian. There is no checksum, as in HTTP.
/// <code>
/// offset  0                   4           5               9
///         | payload bytes u32 | kind u8   | request id u32 | payload |
/// </code>
/// </remarks>
/// <param name="Kind">The kind.</param>
/// <param name="Id">The request that the frame belongs to.</param>
/// <param name="Payload">The payload. The reader owns it, and reuses it at its next read from the connection.</param>
internal readonly record struct Frame(FrameKind Kind, uint Id, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The name of the protocol in the <c>Upgrade</c> header.</summary>
    public const string Protocol = "orleansstore-mux/1";

    /// <summary>The path of the POST request that upgrades a connection.</summary>
    public const string Path = "/v1/multiplex";

    public const int PrefixBytes = 9;
    public const int MaxPayloadBytes = 64 * 1024;

    /// <summary>The most body bytes in one frame, so that no message delays the others for long.</summary>
    public const int MaxBodyBytes = 32 * 1024;

    /// <summary>The most requests that the server works on for one connection. It declines further ones.</summary>
    public const int MaxRequests = 1024;

    public static void WritePrefix(Span<byte> target, FrameKind kind, uint id, int payloadBytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, payloadBytes);
        target[4] = (byte)kind;
        BinaryPrimitives.WriteUInt32LittleEndian(target[5..], id);
    }

    /// <summary>Reads the frame at the start of the bytes. Returns false if it is not complete yet.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a frame.</exception>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, out Frame frame)
    {
        frame = default;
        if (bytes.Length < PrefixBytes)
        {
            return false;
        }

        var span = bytes.Span;
        var (length, kind) = (BinaryPrimitives.ReadUInt32LittleEndian(span), (FrameKind)span[4]);
        if (length > MaxPayloadBytes || kind is < FrameKind.Hello or > FrameKind.Closing)
        {
            throw new InvalidDataException($"A frame of kind {(byte)kind} with {length} bytes is not part of {Protocol}.");
        }

        if (bytes.Length < PrefixBytes + length)
        {
            return false;
        }

        frame = new Frame(kind, BinaryPrimitives.ReadUInt32LittleEndian(span[5..]), bytes.Slice(PrefixBytes, (int)length));
        return true;
    }
}
