using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>Orders packed records that have an owner by owner, expiry, namespace and key.</summary>
internal readonly struct ByOwner : IStoredKey
{
    public static TableSection Section => TableSection.RecordsByOwner;

    public static bool IsIndex => true;

    public static bool StaysInMemory(byte[] item) => new PackedRecord(item).Namespace == NamespaceId.System;

    public static bool Includes(byte[] item) => new PackedRecord(item).Owner is not null;

    public static ReadOnlySpan<byte> Of(byte[] item) => item.AsSpan(
        PackedRecord.HeaderBytes,
        PackedRecord.NamespaceOffset(item) - PackedRecord.HeaderBytes + PackedRecord.NamespaceBytes + PackedRecord.KeyLength(item));
}
