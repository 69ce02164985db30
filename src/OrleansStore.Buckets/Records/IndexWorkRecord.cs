using System.Buffers.Binary;

namespace OrleansStore.Buckets.Records;

/// <summary>The system record that a bucket has while it may have tasks of indexes. Its number rises with every task that should not wait.</summary>
/// <remarks>The tasks themselves can be in tables, where a leader cannot afford to look after every command.</remarks>
internal static class IndexWorkRecord
{
    public static StoreKey Key { get; } = new(NamespaceId.System, "work-on-indexes"u8.ToArray());

    /// <summary>Whether a record belongs to indexes. Such a record has no events, and always the revision 1.</summary>
    public static bool IsDerived(PackedRecord record) => record.Namespace == NamespaceId.Indexes || Read(record) is not null;

    public static ulong? Read(PackedRecord record) =>
        record is { ValueBytes: sizeof(ulong) } && record.Namespace == NamespaceId.System && record.Key.Span.SequenceEqual(Key.Bytes.Span)
            ? BinaryPrimitives.ReadUInt64LittleEndian(record.Value.Span)
            : null;

    public static byte[] Encode(ulong number)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, number);
        return value;
    }
}
