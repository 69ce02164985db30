using OrleansStore.Buckets.Tables;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>Orders packed records by namespace and key.</summary>
internal readonly struct ByKey : IStoredKey
{
    public static TableSection Section => TableSection.Records;

    public static bool IsIndex => false;

    public static bool StaysInMemory(byte[] item) => new PackedRecord(item).Namespace == NamespaceId.System;

    public static byte[] Complete(byte[] item, ITableSet tables) => VersionStub.Complete(new PackedRecord(item), tables).Item;

    public static ReadOnlySpan<byte> Of(byte[] item) =>
        item.AsSpan(PackedRecord.NamespaceOffset(item), PackedRecord.NamespaceBytes + PackedRecord.KeyLength(item));
}
