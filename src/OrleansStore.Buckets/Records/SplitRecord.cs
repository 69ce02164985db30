using System.Buffers.Binary;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>The system record with the hashes of a bucket that has split. Its put is the event of the split, at one revision in both halves.</summary>
/// <remarks>Its value is: bucket number 4, little-endian | founding bits 1 | splits 1.</remarks>
internal static class SplitRecord
{
    private const int ValueBytes = 6;

    public static StoreKey Key { get; } = new(NamespaceId.System, "split"u8.ToArray());

    /// <summary>Decodes a record, and returns null if it is a different one.</summary>
    public static HashRange? Read(PackedRecord record) =>
        record.Namespace == Key.Namespace && record.Key.Span.SequenceEqual(Key.Bytes.Span) && record.Value.Span is { Length: ValueBytes } value
            ? new HashRange(BinaryPrimitives.ReadUInt32LittleEndian(value), value[^2], value[^1])
            : null;

    public static Operation Put(HashRange range)
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(value, range.Number);
        (value[^2], value[^1]) = (range.FoundingBits, range.Splits);
        return Operation.Put(Key, value);
    }
}
