using System.Buffers.Binary;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>The system record with the hashes of a bucket that has split. Its put is the event of the split, at one revision in both halves.</summary>
/// <remarks>Its value is: bucket number 4 | founding bits 1 | splits 1 | the revision of each split 8, all little-endian.</remarks>
internal static class SplitRecord
{
    private const int RangeBytes = 6;

    public static StoreKey Key { get; } = new(NamespaceId.System, "split"u8.ToArray());

    /// <summary>Decodes a record, and returns null if it is a different one.</summary>
    public static HashRange? Read(PackedRecord record) =>
        record.Namespace == Key.Namespace && record.Key.Span.SequenceEqual(Key.Bytes.Span) && record.Value.Span is { Length: >= RangeBytes } value
            ? new HashRange(BinaryPrimitives.ReadUInt32LittleEndian(value), value[RangeBytes - 2], value[RangeBytes - 1])
            : null;

    /// <summary>Decodes the rest of a record that <see cref="Read"/> has recognized.</summary>
    public static Lineage ReadLineage(PackedRecord record) => new(
        record.Value.Span[RangeBytes - 2],
        [.. record.Value[RangeBytes..].ToArray().Chunk(sizeof(ulong)).Select(static bytes => new Revision(BinaryPrimitives.ReadUInt64LittleEndian(bytes)))]);

    public static Operation Put(HashRange range, ReadOnlySpan<Revision> revisions)
    {
        var value = new byte[RangeBytes + (sizeof(ulong) * revisions.Length)];
        BinaryPrimitives.WriteUInt32LittleEndian(value, range.Number);
        (value[RangeBytes - 2], value[RangeBytes - 1]) = (range.FoundingBits, range.Splits);
        for (var i = 0; i < revisions.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(RangeBytes + (sizeof(ulong) * i)), revisions[i].Value);
        }

        return Operation.Put(Key, value);
    }
}
