using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <summary>A message from one silo to another silo of the same datacenter.</summary>
/// <remarks>
/// <code>
/// little-endian; a batch is a format version, 1, and then frames without a gap
/// offset size
///      0    1  kind, SiloFrameKind
///      1    1  link class
///      2    1  number of times it was forwarded
///      3    2  datacenter: the sender of an inward frame, the recipient of an outward one, 0 in the others
///      5    4  payload length
///      9       payload
/// </code>
/// There is no checksum, because the cluster's transport checks its calls. Lengths and values are validated.
/// </remarks>
internal readonly ref struct SiloFrame(SiloFrameKind kind, LinkClass linkClass, byte hops, DatacenterId datacenter, ReadOnlySpan<byte> payload)
{
    public const int HeaderBytes = 9;
    public const byte FormatVersion = 1;

    public SiloFrameKind Kind => kind;

    public LinkClass Class => linkClass;

    public byte Hops => hops;

    public DatacenterId Datacenter => datacenter;

    public ReadOnlySpan<byte> Payload { get; } = payload;

    /// <summary>The encoded length in bytes.</summary>
    public int Length => HeaderBytes + Payload.Length;

    public void WriteTo(IBufferWriter<byte> output)
    {
        var target = output.GetSpan(Length);
        (target[0], target[1], target[2]) = ((byte)kind, (byte)linkClass, hops);
        BinaryPrimitives.WriteUInt16LittleEndian(target[3..], datacenter.Value);
        BinaryPrimitives.WriteInt32LittleEndian(target[5..], Payload.Length);
        Payload.CopyTo(target[HeaderBytes..]);
        output.Advance(Length);
    }

    /// <summary>Reads the first frame and advances the span past it.</summary>
    /// <exception cref="CorruptionException">The bytes do not start with a valid frame.</exception>
    public static SiloFrame Take(ref ReadOnlySpan<byte> rest)
    {
        var length = rest.Length < HeaderBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(rest[5..]);
        if (length < 0 || length > rest.Length - HeaderBytes
            || (SiloFrameKind)rest[0] is < SiloFrameKind.Inward or > SiloFrameKind.Rise || (LinkClass)rest[1] is not (LinkClass.Control or LinkClass.Bulk))
        {
            throw new CorruptionException($"The last {rest.Length} bytes of a batch from another silo do not start with a valid frame.");
        }

        var frame = new SiloFrame(
            (SiloFrameKind)rest[0], (LinkClass)rest[1], rest[2], new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(rest[3..])),
                rest.Slice(HeaderBytes, length));
        rest = rest[frame.Length..];
        return frame;
    }
}
