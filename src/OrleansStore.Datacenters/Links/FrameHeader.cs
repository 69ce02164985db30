using OrleansStore.Storage.Checksums;

namespace OrleansStore.Datacenters.Links;

/// <summary>The validated header of a frame whose payload may not have arrived yet.</summary>
/// <param name="Type">A type that this release knows.</param>
/// <param name="PayloadBytes">The payload length, within the limits for the type.</param>
/// <param name="Seed">The checksum of the header's own fields.</param>
/// <param name="Checksum">The expected result of continuing the checksum from <paramref name="Seed"/> over the payload.</param>
internal readonly record struct FrameHeader(FrameType Type, int PayloadBytes, uint Seed, uint Checksum)
{
    public int FrameBytes => FrameFormat.HeaderBytes + PayloadBytes;

    /// <exception cref="CorruptionException">The payload or the header was corrupted in transit.</exception>
    public void Verify(ReadOnlySpan<byte> payload)
    {
        var actual = Crc32C.Append(Seed, payload);
        if (actual != Checksum)
        {
            throw new CorruptionException($"a frame of type {(byte)Type} and {PayloadBytes} bytes has checksum {Checksum:x8}, but its bytes give {actual:x8}");
        }
    }
}
