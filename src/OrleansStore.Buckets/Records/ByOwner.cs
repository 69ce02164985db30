using OrleansStore.Buckets.Map;

namespace OrleansStore.Buckets.Records;

/// <summary>Orders packed records that have an owner by owner, expiry, namespace and key.</summary>
internal readonly struct ByOwner : IItemKey
{
    public static ReadOnlySpan<byte> Of(byte[] item) => item.AsSpan(
        PackedRecord.HeaderBytes,
        PackedRecord.NamespaceOffset(item) - PackedRecord.HeaderBytes + PackedRecord.NamespaceBytes + PackedRecord.KeyLength(item));
}
