using System.Buffers.Binary;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>The place of a separated value, which has a block of its own. It is stored as four varints, and the checksum in little-endian order.</summary>
/// <param name="Table">The number of the table that holds the block. It belongs to the same bucket as the entry.</param>
/// <param name="Offset">The position of the block.</param>
/// <param name="StoredBytes">The stored length of the block.</param>
/// <param name="Length">The length of the value.</param>
/// <param name="Checksum">The CRC-32C of the value. A flush compares it before it uses the address for another entry.</param>
internal readonly record struct ValueAddress(ulong Table, long Offset, int StoredBytes, int Length, uint Checksum)
{
    public const int MaxBytes = 34;

    public BlockHandle Block => new(Offset, StoredBytes, WeightBefore: 0);

    public static ValueAddress Read(ReadOnlySpan<byte> source, ref int position)
    {
        var table = (ulong)Varint.Read(source, ref position);
        var offset = Varint.Read(source, ref position);
        var storedBytes = (int)Varint.Read(source, ref position);
        var length = (int)Varint.Read(source, ref position);
        var checksum = BinaryPrimitives.ReadUInt32LittleEndian(source[position..]);
        position += sizeof(uint);
        return new ValueAddress(table, offset, storedBytes, length, checksum);
    }

    public void Write(Span<byte> target, ref int position)
    {
        Varint.Write(target, ref position, (long)Table);
        Varint.Write(target, ref position, Offset);
        Varint.Write(target, ref position, StoredBytes);
        Varint.Write(target, ref position, Length);
        BinaryPrimitives.WriteUInt32LittleEndian(target[position..], Checksum);
        position += sizeof(uint);
    }
}
