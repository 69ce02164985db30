using System.Buffers.Binary;

namespace OrleansStore.Buckets.Records;

/// <summary>The system record that holds the compaction mark of a bucket, as 8 little-endian bytes. Writing it takes no revision and makes no event.</summary>
/// <remarks>Clients of etcd expect that a read below a compacted revision fails, and the mark provides that.</remarks>
internal static class CompactionMarkRecord
{
    private static readonly StoreKey Key = new(NamespaceId.System, "compacted"u8.ToArray());

    /// <summary>Decodes a system record, and returns null if it is a different one.</summary>
    public static Revision? Read(PackedRecord record) => record.Key.Span.SequenceEqual(Key.Bytes.Span) && record.ValueBytes == sizeof(ulong)
        ? new Revision(BinaryPrimitives.ReadUInt64LittleEndian(record.Value.Span))
        : null;

    /// <param name="mark">At least 1, and at most the revision of the bucket.</param>
    public static PackedRecord Pack(Revision mark)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, mark.Value);
        return PackedRecord.Pack(Operation.Put(Key, value), create: mark, modify: mark, version: 1, expiresAt: null);
    }
}
