using System.Buffers.Binary;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>The last bytes of a table, and the only ones that are never encrypted.</summary>
/// <remarks>
/// Little-endian. Every format version keeps the length, and the positions of the magic number, the version and the checksum.
/// <code>
/// offset   0   8 bytes  magic "OSTOTABL"
///          8   4        format version: 2 if an entry has a separated value, otherwise 1
///         12   4        id of the data key; 0 if the table is not encrypted
///         16  16        table id, random; 0 if the table is not encrypted
///         32   4        stored length of the root, which precedes the footer
///         36   4        CRC32C of bytes [0, 36)
/// </code>
/// </remarks>
internal readonly record struct TableFooter(uint KeyId, UInt128 TableId, int RootBytes)
{
    public const int SizeBytes = 40;

    private const int InlineVersion = 1;
    private const int SeparatedVersion = 2;

    public bool HasSeparatedValues { get; init; }

    private static ReadOnlySpan<byte> Magic => "OSTOTABL"u8;

    /// <exception cref="CorruptionException">The footer is damaged.</exception>
    /// <exception cref="StoreException">The format is newer.</exception>
    public static TableFooter Read(ReadOnlySpan<byte> source, string location, long offset)
    {
        if (!source.StartsWith(Magic) || BinaryPrimitives.ReadUInt32LittleEndian(source[36..]) != Crc32C.Compute(source[..36]))
        {
            throw new CorruptionException(location, offset, "the footer of a table", "other bytes");
        }

        if (BinaryPrimitives.ReadInt32LittleEndian(source[8..]) is not (InlineVersion or SeparatedVersion) and var version)
        {
            throw new StoreException(
                ErrorCode.UnsupportedFormat, $"{location} has format version {version}; this release reads versions up to {SeparatedVersion}.");
        }

        var rootBytes = BinaryPrimitives.ReadInt32LittleEndian(source[32..]);
        return rootBytes > 0 && rootBytes <= offset
            ? new TableFooter(BinaryPrimitives.ReadUInt32LittleEndian(source[12..]), BinaryPrimitives.ReadUInt128LittleEndian(source[16..]), rootBytes)
            : throw new CorruptionException(location, offset, $"a root of 1 to {offset} bytes", $"one of {rootBytes}");
    }

    public void Write(Span<byte> target)
    {
        Magic.CopyTo(target);
        BinaryPrimitives.WriteInt32LittleEndian(target[8..], HasSeparatedValues ? SeparatedVersion : InlineVersion);
        BinaryPrimitives.WriteUInt32LittleEndian(target[12..], KeyId);
        BinaryPrimitives.WriteUInt128LittleEndian(target[16..], TableId);
        BinaryPrimitives.WriteInt32LittleEndian(target[32..], RootBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(target[36..], Crc32C.Compute(target[..36]));
    }
}
