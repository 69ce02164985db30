using System.Buffers.Binary;
using System.Numerics;

namespace OrleansStore;

/// <summary>The CRC-32C checksum (RFC 3720) that all stored formats use.</summary>
internal static class Castagnoli
{
    // Polynomials over GF(2) are held with the coefficient of x^0 in the highest bit, as in the checksum itself.
    private const uint Modulus = 0x82F63B78;
    private const uint One = 1U << 31;

    // The instruction takes three cycles, but one can start in each. So long data is read in three independent lanes, which fill 16 KiB.
    private const int LaneBytes = 5456;

    private static readonly uint LaneShift = Concatenate(One, 0, LaneBytes);

    /// <summary>Extends <paramref name="checksum"/> with <paramref name="data"/>. The checksum of no bytes is 0.</summary>
    public static uint Append(uint checksum, ReadOnlySpan<byte> data)
    {
        var state = ~checksum;
        for (; data.Length >= 3 * LaneBytes; data = data[(3 * LaneBytes)..])
        {
            state = AppendLanes(state, data);
        }

        for (; data.Length >= sizeof(ulong); data = data[sizeof(ulong)..])
        {
            state = BitOperations.Crc32C(state, BinaryPrimitives.ReadUInt64LittleEndian(data));
        }

        foreach (var value in data)
        {
            state = BitOperations.Crc32C(state, value);
        }

        return ~state;
    }

    /// <summary>Returns the checksum of two byte sequences, one after the other, without reading them.</summary>
    public static uint Concatenate(uint first, uint second, long secondLength)
    {
        // Each byte that follows multiplies the first checksum by x^8.
        for (var factor = One >> 8; secondLength > 0; secondLength >>= 1, factor = Multiply(factor, factor))
        {
            first = (secondLength & 1) == 0 ? first : Multiply(first, factor);
        }

        return first ^ second;
    }

    private static uint AppendLanes(uint first, ReadOnlySpan<byte> data)
    {
        var (second, third) = (0U, 0U);
        for (var at = 0; at < LaneBytes; at += sizeof(ulong))
        {
            var words = data.Slice(at, (2 * LaneBytes) + sizeof(ulong));
            first = BitOperations.Crc32C(first, BinaryPrimitives.ReadUInt64LittleEndian(words));
            second = BitOperations.Crc32C(second, BinaryPrimitives.ReadUInt64LittleEndian(words[LaneBytes..]));
            third = BitOperations.Crc32C(third, BinaryPrimitives.ReadUInt64LittleEndian(words[(2 * LaneBytes)..]));
        }

        return Multiply(Multiply(first, LaneShift) ^ second, LaneShift) ^ third;
    }

    private static uint Multiply(uint left, uint right)
    {
        var product = 0U;
        for (; left != 0; left <<= 1, right = (right >> 1) ^ ((right & 1) * Modulus))
        {
            product ^= (left >> 31) * right;
        }

        return product;
    }
}
