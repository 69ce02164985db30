using System.Buffers.Binary;
using System.Collections.Immutable;

namespace OrleansStore.Files.Copies;

/// <summary>The value of a block's record. Only its copies change, unless an encrypted block replaces it.</summary>
/// <remarks>
/// It has the format (1 byte), the id (8), the length (4), the length of the key (1) and the key. Then each copy has its datacenter (2), disk (8), id (16) and
/// state (1). Numbers are little-endian.
/// </remarks>
/// <param name="Id">The id of the block.</param>
/// <param name="Length">The number of the file's bytes that the block holds, from 1 to <see cref="FileLimits.MaxBlockBytes"/>.</param>
/// <param name="Key">The key with which the frames are encrypted; empty if they are not.</param>
/// <param name="Copies">The copies.</param>
internal sealed record BlockRecord(BlockId Id, int Length, ReadOnlyMemory<byte> Key, ImmutableArray<BlockCopy> Copies)
{
    private const byte Format = 1;
    private const int FixedBytes = 14;
    private const int CopyBytes = 27;

    /// <exception cref="InvalidDataException">The value is malformed.</exception>
    public static BlockRecord Decode(ReadOnlyMemory<byte> value)
    {
        var bytes = value.Span;
        if (bytes.Length < FixedBytes || bytes[0] != Format || bytes.Length < FixedBytes + bytes[13]
            || (bytes.Length - FixedBytes - bytes[13]) % CopyBytes != 0)
        {
            throw new InvalidDataException("A block record is malformed.");
        }

        var rest = bytes[(FixedBytes + bytes[13])..];
        var copies = ImmutableArray.CreateBuilder<BlockCopy>(rest.Length / CopyBytes);
        for (; !rest.IsEmpty; rest = rest[CopyBytes..])
        {
            var id = new CopyId(BinaryPrimitives.ReadUInt64LittleEndian(rest[10..]), new WallTime(BinaryPrimitives.ReadInt64LittleEndian(rest[18..])));
            var disk = new DiskId(BinaryPrimitives.ReadUInt64LittleEndian(rest[2..]));
            copies.Add(new BlockCopy(new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(rest)), disk, id, rest[26] != 0));
        }

        var block = new BlockId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[1..]));
        return new BlockRecord(block, BinaryPrimitives.ReadInt32LittleEndian(bytes[9..]), value.Slice(FixedBytes, bytes[13]), copies.MoveToImmutable());
    }

    public byte[] Encode()
    {
        var value = new byte[FixedBytes + Key.Length + (Copies.Length * CopyBytes)];
        value[0] = Format;
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(1), Id.Value);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(9), Length);
        value[13] = checked((byte)Key.Length);
        Key.Span.CopyTo(value.AsSpan(FixedBytes));
        var rest = value.AsSpan(FixedBytes + Key.Length);
        foreach (var copy in Copies)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(rest, copy.Datacenter.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(rest[2..], copy.Disk.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(rest[10..], copy.Id.Random);
            BinaryPrimitives.WriteInt64LittleEndian(rest[18..], copy.Id.Deadline.UnixMilliseconds);
            rest[26] = copy.IsDamaged ? (byte)1 : (byte)0;
            rest = rest[CopyBytes..];
        }

        return value;
    }

    /// <summary>Describes the block without its key.</summary>
    public override string ToString() => $"block {Id} of {Length} bytes with {Copies.Length} copies";
}
