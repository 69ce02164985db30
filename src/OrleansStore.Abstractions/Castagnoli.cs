using System.Buffers.Binary;
using System.Numerics;

namespace OrleansStore;

/// <summary>The CRC-32C checksum (RFC 3720) that all stored formats use.</summary>
internal static class Castagnoli
{
    /// <summary>Extends <paramref name="checksum"/> with <paramref name="data"/>. The checksum of no bytes is 0.</summary>
    public static uint Append(uint checksum, ReadOnlySpan<byte> data)
    {
        var state = ~checksum;
        while (data.Length >= sizeof(ulong))
        {
            state = BitOperations.Crc32C(state, BinaryPrimitives.ReadUInt64LittleEndian(data));
            data = data[sizeof(ulong)..];
        }

        foreach (var value in data)
        {
            state = BitOperations.Crc32C(state, value);
        }

        return ~state;
    }
}
