using System.Buffers.Binary;

namespace OrleansStore.S3.Checksums;

/// <summary>The arithmetic of a CRC that processes the lowest bit first, and whose initial value and final mask are all ones.</summary>
/// <param name="polynomial">The reflected polynomial.</param>
/// <param name="bits">The width: 32 or 64.</param>
internal sealed class ReflectedCrc(ulong polynomial, int bits)
{
    // Entry 256 * k + b is the remainder of the byte b followed by k zero bytes ("slicing by 8").
    private readonly Lazy<ulong[]> _table = new(() => CreateTable(polynomial));

    /// <summary>Returns the CRC of the bytes that gave <paramref name="crc"/>, followed by <paramref name="bytes"/>. The CRC of no bytes is 0.</summary>
    public ulong Append(ulong crc, ReadOnlySpan<byte> bytes)
    {
        var (table, ones) = (_table.Value, ulong.MaxValue >> (64 - bits));
        crc ^= ones;
        for (; bytes.Length >= 8; bytes = bytes[8..])
        {
            crc ^= BinaryPrimitives.ReadUInt64LittleEndian(bytes);
            crc = table[1792 + (byte)crc] ^ table[1536 + (byte)(crc >> 8)] ^ table[1280 + (byte)(crc >> 16)] ^ table[1024 + (byte)(crc >> 24)]
                ^ table[768 + (byte)(crc >> 32)] ^ table[512 + (byte)(crc >> 40)] ^ table[256 + (byte)(crc >> 48)] ^ table[(byte)(crc >> 56)];
        }

        foreach (var value in bytes)
        {
            crc = table[(byte)crc ^ value] ^ (crc >> 8);
        }

        return crc ^ ones;
    }

    /// <summary>Returns the CRC of two byte strings in a row, from their CRCs and the length of the second.</summary>
    public ulong Combine(ulong first, ulong second, long secondLength)
    {
        // Appending n bytes multiplies the first remainder by x^(8n). The highest bit stands for x^0, so this power starts as x^8.
        for (var power = 1UL << (bits - 9); secondLength > 0; secondLength >>= 1, power = Multiply(power, power))
        {
            first = (secondLength & 1) == 0 ? first : Multiply(first, power);
        }

        return first ^ second;
    }

    private static ulong[] CreateTable(ulong polynomial)
    {
        var table = new ulong[8 * 256];
        for (var i = 0; i < table.Length; i++)
        {
            table[i] = i < 256 ? (ulong)i : table[i - 256];
            for (var bit = 0; bit < 8; bit++)
            {
                table[i] = TimesX(table[i], polynomial);
            }
        }

        return table;
    }

    private static ulong TimesX(ulong value, ulong polynomial) => (value >> 1) ^ ((value & 1) * polynomial);

    private ulong Multiply(ulong left, ulong right)
    {
        var product = 0UL;
        for (var bit = 1UL << (bits - 1); bit != 0; bit >>= 1, right = TimesX(right, polynomial))
        {
            product ^= (left & bit) == 0 ? 0 : right;
        }

        return product;
    }
}
