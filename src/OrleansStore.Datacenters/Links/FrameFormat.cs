using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Consensus.Registers;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Datacenters.Links;

/// <summary>The envelope of everything that is sent between datacenters.</summary>
/// <remarks>
/// All numbers are little-endian.
/// <code>
/// offset size
///      0    4  n, the length of the payload in bytes
///      4    1  type, see FrameType
///      5    1  format version, 1
///      6    2  flags; 0, reserved
///      8    4  CRC32C of bytes [0, 8) and of the payload
///     12    n  payload
/// </code>
/// Length, type, version and flags are validated as soon as the header has arrived, so a frame that claims 2 GiB is rejected without waiting for it.
/// </remarks>
internal static class FrameFormat
{
    public const int HeaderBytes = 12;
    public const byte Version = 1;

    /// <summary>Limits how much a peer can make this process buffer before it has identified itself.</summary>
    public const int MaxHelloBytes = 2048;
    public const int MaxGoodbyeBytes = 1024;

    private const int CheckedHeaderBytes = 8;

    /// <summary>Fills in the header of a payload.</summary>
    /// <param name="header">At least <see cref="HeaderBytes"/> bytes.</param>
    /// <param name="type">The frame type.</param>
    /// <param name="payload">The payload that will follow the header.</param>
    public static void WriteHeader(Span<byte> header, FrameType type, ReadOnlySpan<byte> payload)
    {
        BinaryPrimitives.WriteInt32LittleEndian(header, payload.Length);
        header[4] = (byte)type;
        header[5] = Version;
        BinaryPrimitives.WriteUInt16LittleEndian(header[6..], 0);
        BinaryPrimitives.WriteUInt32LittleEndian(header[CheckedHeaderBytes..], Checksum(header, payload));
    }

    /// <summary>Writes a whole frame.</summary>
    public static void Write(IBufferWriter<byte> output, FrameType type, ReadOnlySpan<byte> payload)
    {
        var header = output.GetSpan(HeaderBytes);
        WriteHeader(header, type, payload);
        output.Advance(HeaderBytes);
        output.Write(payload);
    }

    /// <summary>Reads and validates the header at the start of <paramref name="source"/>.</summary>
    /// <param name="source">The received bytes that have not been consumed yet.</param>
    /// <param name="header">The header, if the result is true.</param>
    /// <returns>False if the header is incomplete.</returns>
    /// <exception cref="CorruptionException">The bytes do not start with a frame of this format.</exception>
    public static bool TryReadHeader(in ReadOnlySequence<byte> source, out FrameHeader header)
    {
        header = default;
        if (source.Length < HeaderBytes)
        {
            return false;
        }

        Span<byte> bytes = stackalloc byte[HeaderBytes];
        source.Slice(0, HeaderBytes).CopyTo(bytes);
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        var (type, version, flags) = ((FrameType)bytes[4], bytes[5], BinaryPrimitives.ReadUInt16LittleEndian(bytes[6..]));
        if (version != Version || flags != 0)
        {
            throw new CorruptionException($"a frame has format version {version} and flags {flags}; this release reads version {Version} and no flags");
        }

        var (min, max) = LengthsOf(type);
        if (length < min || length > max)
        {
            throw new CorruptionException($"a frame of type {(byte)type} declares {length} bytes, but must have {min} to {max}");
        }

        header = new FrameHeader(type, length, Checksum(bytes, []), BinaryPrimitives.ReadUInt32LittleEndian(bytes[CheckedHeaderBytes..]));
        return true;
    }

    /// <summary>Returns the length of the longest prefix of whole frames that fits the limit.</summary>
    /// <param name="frames">Frames that this process has encoded; the first byte starts one.</param>
    /// <param name="maxBytes">The limit. The first frame is included even if it exceeds it.</param>
    public static int WholeFrames(in ReadOnlySequence<byte> frames, int maxBytes)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        var (total, rest) = (0, frames);
        while (!rest.IsEmpty)
        {
            rest.Slice(0, sizeof(int)).CopyTo(length);
            var frame = HeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(length);
            if (total > 0 && total + frame > maxBytes)
            {
                break;
            }

            total += frame;
            rest = rest.Slice(frame);
        }

        return total;
    }

    private static (int Min, int Max) LengthsOf(FrameType type) => type switch
    {
        FrameType.Hello or FrameType.Identity => (1, MaxHelloBytes),
        FrameType.Goodbye => (1, MaxGoodbyeBytes),
        FrameType.Heartbeat => (Heartbeat.MinBytes, Heartbeat.MaxBytes),
        FrameType.History => (PeerHistory.SizeBytes, PeerHistory.SizeBytes),
        FrameType.Release => (PeerRelease.MinBytes, PeerRelease.MaxBytes),
        FrameType.Topology => (RegisterState.MinBytes, RegisterState.MaxBytes),
        FrameType.Roster => (1, Roster.MaxBytes),
        FrameType.Payload => (1, IPeerLinks.MaxPayloadBytes),
        _ => throw new CorruptionException($"a frame has type {(byte)type}, which this release does not know"),
    };

    private static uint Checksum(ReadOnlySpan<byte> header, ReadOnlySpan<byte> payload) =>
        Crc32C.Append(Crc32C.Compute(header[..CheckedHeaderBytes]), payload);
}
