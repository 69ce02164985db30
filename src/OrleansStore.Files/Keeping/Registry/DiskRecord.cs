using System.Buffers.Binary;
using System.Text;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Keeping.Registry;

/// <summary>The record of a disk, in the default keyspace. It holds the status, and lets operators see a disk that no longer reports.</summary>
/// <remarks>
/// The key ends with the disk's id (8 bytes, big-endian). The value has the format (1 byte), the status (1), the datacenter (2), the capacity (8) and the
/// name of the silo in UTF-8. Its numbers are little-endian. The disk of an added silo has format 2, with the number of the silo (2) before
/// its name. Silos can be added only from the feature level that reads this format.
/// </remarks>
internal sealed record DiskRecord(DiskId Id, DatacenterId Datacenter, string Silo, long CapacityBytes, DiskStatus Status)
{
    /// <summary>The prefix of all disk records, which share a bucket.</summary>
    public static readonly StoreKey Prefix = ContentKeys.Of(ContentKind.Disk, bits: 0);

    private const byte Format = 1;
    private const byte OwnerFormat = 2;
    private const int FixedBytes = 12;

    /// <summary>The number of its silo, or <see cref="SiloId.None"/> if that is not known.</summary>
    public SiloId Owner { get; init; } = Datacenter;

    public static StoreKey KeyOf(DiskId disk)
    {
        Span<byte> id = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(id, disk.Value);
        return ContentKeys.Of(ContentKind.Disk, bits: 0, id);
    }

    /// <exception cref="InvalidDataException">The record is malformed.</exception>
    public static DiskRecord Decode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.Length != ContentKeys.HeadBytes + sizeof(ulong) || value is not [Format or OwnerFormat, ..] || value.Length < NameOffsetOf(value[0])
            || !Enum.IsDefined((DiskStatus)value[1]))
        {
            throw new InvalidDataException("A disk record is malformed.");
        }

        return new DiskRecord(
            new DiskId(BinaryPrimitives.ReadUInt64BigEndian(key[ContentKeys.HeadBytes..])),
            new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(value[2..])),
            Encoding.UTF8.GetString(value[NameOffsetOf(value[0])..]),
            BinaryPrimitives.ReadInt64LittleEndian(value[4..]),
            (DiskStatus)value[1])
        {
            Owner = new SiloId(BinaryPrimitives.ReadUInt16LittleEndian(value[0] == Format ? value[2..] : value[FixedBytes..])),
        };
    }

    public byte[] Encode()
    {
        var format = Owner == Datacenter ? Format : OwnerFormat;
        var value = new byte[NameOffsetOf(format) + Encoding.UTF8.GetByteCount(Silo)];
        (value[0], value[1]) = (format, (byte)Status);
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(2), Datacenter.Value);
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(4), CapacityBytes);
        if (format == OwnerFormat)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(FixedBytes), Owner.Value);
        }

        Encoding.UTF8.GetBytes(Silo, value.AsSpan(NameOffsetOf(format)));
        return value;
    }

    private static int NameOffsetOf(byte format) => format == Format ? FixedBytes : FixedBytes + sizeof(ushort);
}
