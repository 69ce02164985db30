using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>Orders packed records that have an expiry by expiry, namespace and key.</summary>
internal readonly struct ByExpiry : IStoredKey
{
    public static TableSection Section => TableSection.RecordsByExpiry;

    public static bool IsIndex => true;

    public static bool StaysInMemory(byte[] item) => new PackedRecord(item).Namespace == NamespaceId.System;

    public static ReadOnlySpan<byte> Of(byte[] item) => item.AsSpan(
        PackedRecord.NamespaceOffset(item) - PackedRecord.ExpiryBytes,
        PackedRecord.ExpiryBytes + PackedRecord.NamespaceBytes + PackedRecord.KeyLength(item));
}
