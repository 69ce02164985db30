using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Identity;

/// <summary>Orders idempotency keys by their text.</summary>
internal readonly struct KeyByText : IStoredKey
{
    public static TableSection Section => TableSection.IdempotencyKeys;

    public static bool IsIndex => false;

    public static ReadOnlySpan<byte> Of(byte[] item) => item.AsSpan(KeyItem.KeyOffset, item[0]);
}
