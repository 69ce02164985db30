namespace OrleansStore.Storage.Checksums;

/// <summary>CRC-32C (Castagnoli, as in RFC 3720): polynomial 0x1EDC6F41, reflected, initial value and final inversion of all ones.</summary>
public static class Crc32C
{
    /// <summary>The checksum of <paramref name="data"/>.</summary>
    public static uint Compute(ReadOnlySpan<byte> data) => Append(0, data);

    /// <summary>Extends <paramref name="checksum"/> with <paramref name="data"/>, giving the checksum of the concatenated bytes.</summary>
    /// <param name="checksum">0, or the checksum of the preceding bytes. The checksum of unrelated bytes can serve as a seed that binds the data to
    /// them.</param>
    /// <param name="data">The bytes to add.</param>
    public static uint Append(uint checksum, ReadOnlySpan<byte> data) => Castagnoli.Append(checksum, data);
}
