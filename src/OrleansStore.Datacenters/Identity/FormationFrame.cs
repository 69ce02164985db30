using System.Buffers.Binary;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The header and trailer shared by the formation record and the history.</summary>
/// <remarks>
/// Little-endian.
/// <code>
/// offset size
///      0    4  magic, ASCII
///      4    2  format version
///      6    2  defined by the record
///      8    4  length of the whole in bytes, checksum included
///     12       defined by the record
///   last    4  CRC32C of everything before
/// </code>
/// </remarks>
internal static class FormationFrame
{
    public const int ChecksumBytes = 4;

    /// <summary>Writes the header and checksum of an otherwise complete record.</summary>
    public static void Seal(Span<byte> record, ReadOnlySpan<byte> magic, ushort version)
    {
        magic.CopyTo(record);
        BinaryPrimitives.WriteUInt16LittleEndian(record[4..], version);
        BinaryPrimitives.WriteInt32LittleEndian(record[8..], record.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(record[^ChecksumBytes..], Crc32C.Compute(record[..^ChecksumBytes]));
    }

    /// <summary>Checks the frame of a record.</summary>
    /// <param name="path">The origin of the record, for error messages.</param>
    /// <param name="source">The record.</param>
    /// <param name="magic">The expected magic bytes.</param>
    /// <param name="leastBytes">The minimum length without the checksum.</param>
    /// <param name="expected">A description of the expected record, for error messages.</param>
    /// <returns>The format version, which may be one that this release does not know.</returns>
    /// <exception cref="CorruptionException">The bytes are damaged or are another kind of record.</exception>
    public static ushort Check(string path, ReadOnlySpan<byte> source, ReadOnlySpan<byte> magic, int leastBytes, string expected)
    {
        if (source.Length < leastBytes + ChecksumBytes || !source.StartsWith(magic))
        {
            throw new CorruptionException(path, 0, expected, $"{source.Length} other bytes");
        }

        var (computed, stored) = (Crc32C.Compute(source[..^ChecksumBytes]), BinaryPrimitives.ReadUInt32LittleEndian(source[^ChecksumBytes..]));
        return computed == stored && BinaryPrimitives.ReadInt32LittleEndian(source[8..]) == source.Length
            ? BinaryPrimitives.ReadUInt16LittleEndian(source[4..])
            : throw new CorruptionException(path, source.Length - ChecksumBytes, $"checksum {computed:x8}", $"{stored:x8}");
    }
}
