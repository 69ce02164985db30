using System.Buffers.Binary;
using System.Text;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Keeping.Registry;

/// <summary>The record of a disk, in the default keyspace. It holds the status, and lets operators see a disk that no longer reports.</summary>
/// <remarks>
/// The key ends with the disk's id (8 bytes, big-endian). The value has the format (1 byte), the status (1), the datacenter (2), the capacity (8) and the
/// name of the silo in UTF-8. Its numbers are little-endian.
/// </remarks>
internal sealed record DiskRecord(DiskId Id, DatacenterId Datacenter, string Silo, long CapacityBytes, DiskStatus Status)
{
    /// <summary>The prefix of all disk records, which share a bucket.</summary>
    public static readonly StoreKey Prefix = ContentKeys.Of(ContentKind.Disk, bits: 0);

    private const byte Format = 1;
    private const int FixedBytes = 12;

    public static StoreKey KeyOf(DiskId disk)
    {
        Span<byte> id = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(id, disk.Value);
        return ContentKeys.Of(ContentKind.Disk, bits: 0, id);
    }

    /// <exception cref="InvalidDataException">The record is malformed.</exception>
    public static DiskRecord Decode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.Length != ContentKeys.HeadBytes + sizeof(ulong) || value.Length < FixedBytes || value[0] != Format || !Enum.IsDefined((DiskStatus)value[1]))
        {
            throw new InvalidDataException("A disk record is malformed.");
        }

        return new DiskRecord(
            new DiskId(BinaryPrimitives.ReadUInt64BigEndian(key[ContentKeys.HeadBytes..])),
            new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(value[2..])),
            Encoding.UTF8.GetString(value[FixedBytes..]),
            BinaryPrimitives.ReadInt64LittleEndian(value[4..]),
            (DiskStatus)value[1]);
    }

    public byte[] Encode()
    {
        var value = new byte[FixedBytes + Encoding.UTF8.GetByteCount(Silo)];
        (value[0], value[1]) = (Format, (byte)Status);
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(2), Datacenter.Value);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(4), CapacityBytes);
        Encoding.UTF8.GetBytes(Silo, value.AsSpan(FixedBytes));
        return value;
    }
}
