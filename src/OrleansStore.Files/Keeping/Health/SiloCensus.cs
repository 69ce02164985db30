using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Health;

/// <summary>The blocks that the keepers of one silo have counted.</summary>
/// <remarks>
/// It is sent as the format (1 byte), the number of buckets (4) and their ids (8 each), and the groups. A group has its keyspace (4), its three counts (8 each)
/// and the number of its places (1). A place has its datacenter (2), its disk (8) and whether it is damaged (1). Numbers are little-endian.
/// </remarks>
/// <param name="Buckets">The buckets that were counted.</param>
/// <param name="Groups">Their blocks.</param>
internal sealed record SiloCensus(ImmutableArray<BucketId> Buckets, ImmutableArray<BlockGroup> Groups)
{
    private const byte Format = 1;

    /// <summary>Returns null if the bytes are not a census of this format. The buckets of that silo are then read instead.</summary>
    public static SiloCensus? TryDecode(ReadOnlyMemory<byte> bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes.ToArray()));
        try
        {
            return reader.ReadByte() == Format ? Read(reader) : null;
        }
        catch (Exception failure) when (failure is EndOfStreamException or InvalidDataException)
        {
            return null;
        }
    }

    public byte[] Encode()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Format);
        writer.Write(Buckets.Length);
        foreach (var bucket in Buckets)
        {
            writer.Write(bucket.Packed);
        }

        foreach (var group in Groups)
        {
            writer.Write(group.Keyspace.Value);
            writer.Write(group.Blocks);
            writer.Write(group.YoungBlocks);
            writer.Write(group.Bytes);
            writer.Write(checked((byte)group.Copies.Places.Length));
            foreach (var place in group.Copies.Places)
            {
                writer.Write(place.Datacenter.Value);
                writer.Write(place.Disk.Value);
                writer.Write(place.IsDamaged);
            }
        }

        return bytes.ToArray();
    }

    private static SiloCensus Read(BinaryReader reader)
    {
        var (buckets, groups) = (ImmutableArray.CreateBuilder<BucketId>(), ImmutableArray.CreateBuilder<BlockGroup>());
        for (var count = reader.ReadUInt32(); count > 0; count--)
        {
            buckets.Add(BucketId.TryUnpack(reader.ReadUInt64(), out var bucket) ? bucket : throw new InvalidDataException("A bucket id is not valid."));
        }

        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            var (keyspace, blocks, young, bytes) = (new KeyspaceId(reader.ReadUInt32()), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
            var places = new CopyPlace[reader.ReadByte()];
            for (var i = 0; i < places.Length; i++)
            {
                places[i] = new CopyPlace(new DatacenterId(reader.ReadUInt16()), new DiskId(reader.ReadUInt64()), reader.ReadBoolean());
            }

            groups.Add(new BlockGroup(keyspace, new CopySet(places), blocks, young, bytes));
        }

        return new SiloCensus(buckets.ToImmutable(), groups.ToImmutable());
    }
}
