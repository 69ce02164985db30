using System.Buffers.Binary;
using System.IO.Hashing;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>One partition of a section's index: a Bloom filter of the keys of some adjacent data blocks, and an entry for each of those blocks.</summary>
/// <remarks>
/// <code>
/// 4 bytes   length n of the filter, little-endian
/// n         the filter, in lines of 64 bytes. A key sets 6 bits of one line, which gives about 1 % of false positives
/// rest      the entries, as a block
/// </code>
/// </remarks>
internal static class IndexBlock
{
    private const int BitsPerKey = 10;
    private const int Probes = 6;
    private const int LineBytes = 64;

    public static ulong HashOf(ReadOnlySpan<byte> key) => XxHash3.HashToUInt64(key);

    /// <summary>Returns the size of the filter for this many keys, with its length.</summary>
    public static int FilterBytes(int keys) => sizeof(int) + (((keys * BitsPerKey / (8 * LineBytes)) + 1) * LineBytes);

    public static void Write(PooledBuffer output, List<ulong> hashes, ReadOnlySpan<byte> entries)
    {
        var length = FilterBytes(hashes.Count) - sizeof(int);
        output.AppendInt32(length);
        var filter = output.Extend(length);
        filter.Clear();
        foreach (var hash in hashes)
        {
            var line = LineOf(filter, hash);
            for (var (probe, state) = (0, (uint)hash); probe < Probes; probe++)
            {
                var bit = NextBit(ref state);
                line[bit >> 3] |= (byte)(1 << (bit & 7));
            }
        }

        output.Append(entries);
    }

    public static bool MayContain(ArraySegment<byte> block, ulong hash)
    {
        var line = LineOf(block.AsSpan(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(block)), hash);
        for (var (probe, state) = (0, (uint)hash); probe < Probes; probe++)
        {
            var bit = NextBit(ref state);
            if ((line[bit >> 3] & (1 << (bit & 7))) == 0)
            {
                return false;
            }
        }

        return true;
    }

    public static ArraySegment<byte> EntriesOf(ArraySegment<byte> block) => block.Slice(sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(block));

    // The upper half of a hash selects the line, and the lower half the bits.
    private static Span<byte> LineOf(Span<byte> filter, ulong hash) =>
        filter.Slice((int)(((hash >> 32) * (ulong)(filter.Length / LineBytes)) >> 32) * LineBytes, LineBytes);

    private static int NextBit(ref uint state) => (int)((state *= 0x9E3779B9) >> 23);
}
