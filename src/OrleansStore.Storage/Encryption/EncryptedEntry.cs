using System.Buffers.Binary;
using OrleansStore.Consensus;

namespace OrleansStore.Storage.Encryption;

/// <summary>The stored form of an encrypted log entry: the highest bit of its type is set, and its data is an <see cref="Envelope"/>.</summary>
/// <remarks>
/// The associated data, little-endian:
/// <code>
/// offset   0   1 byte   'E'
///          1   8        bucket (BucketId.Packed)
///          9   8        term
///         17   8        index
///         25   1        type, without the bit
/// </code>
/// </remarks>
internal static class EncryptedEntry
{
    public const int TypeBit = 0x80;
    public const int PlaceBytes = 26;

    public static bool IsEncrypted(EntryType stored) => ((int)stored & TypeBit) != 0;

    public static EntryType Mark(EntryType type) => (EntryType)((int)type | TypeBit);

    public static EntryType Unmark(EntryType stored) => (EntryType)((int)stored & ~TypeBit);

    /// <summary>Returns the stored form of an entry, with new data.</summary>
    public static Entry Encrypt(EnvelopeWriter writer, BucketId bucket, in Entry entry)
    {
        Span<byte> place = stackalloc byte[PlaceBytes];
        WritePlace(place, bucket, entry.Id, entry.Type);
        return entry with { Type = Mark(entry.Type), Data = writer.EncryptCopy(entry.Data.Span, place) };
    }

    /// <summary>Writes the associated data of an entry.</summary>
    public static void WritePlace(Span<byte> target, BucketId bucket, EntryId id, EntryType type)
    {
        target[0] = (byte)'E';
        BinaryPrimitives.WriteUInt64LittleEndian(target[1..], bucket.Packed);
        BinaryPrimitives.WriteUInt64LittleEndian(target[9..], id.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(target[17..], id.Index.Value);
        target[25] = (byte)type;
    }
}
