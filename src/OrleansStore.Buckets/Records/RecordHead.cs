using System.Buffers.Binary;

namespace OrleansStore.Buckets.Records;

/// <summary>The header and the key of a record whose other bytes were left in the tables. Nothing that follows its key may be used.</summary>
/// <remarks>It is a packed record that has an option of its own, and the length of the whole record after its key. It is never stored or sent.</remarks>
internal static class RecordHead
{
    private const byte HeadOption = 0x40;

    public static bool IsHead(PackedRecord record) => record.IsValid && (record.Item[PackedRecord.OptionsOffset] & HeadOption) != 0;

    /// <summary>Returns the length of the whole record, for a head or any other record.</summary>
    public static int LengthOf(PackedRecord record) =>
        IsHead(record) ? BinaryPrimitives.ReadInt32LittleEndian(record.Item.AsSpan(^sizeof(int))) : record.Bytes.Length;

    /// <summary>Returns the head of a packed record. It does not read the bytes after the key.</summary>
    public static PackedRecord Of(ReadOnlySpan<byte> packed) => new(Pack(packed[..PackedRecord.KeyEnd(packed)], [], packed.Length));

    /// <summary>Returns the head for an entry in the section of records. It reads only the header from the value.</summary>
    public static byte[] Decode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Pack(value.Slice(1, value[0]), key[1..], key.Length + value.Length - 2);

    /// <summary>Returns the bytes of the whole record up to the end of its key.</summary>
    public static byte[] StartOf(PackedRecord head)
    {
        var start = head.Item[..^sizeof(int)];
        start[PackedRecord.OptionsOffset] ^= HeadOption;
        return start;
    }

    private static byte[] Pack(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, int length)
    {
        byte[] head = [.. first, .. second, 0, 0, 0, 0];
        head[PackedRecord.OptionsOffset] |= HeadOption;
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(^sizeof(int)), length);
        return head;
    }
}
