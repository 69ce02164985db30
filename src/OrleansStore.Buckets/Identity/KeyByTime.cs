using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Identity;

/// <summary>Orders idempotency keys by the time at which they were stored, then by their text, so that every replica evicts them in the same order.</summary>
internal readonly struct KeyByTime : IStoredKey
{
    public static TableSection Section => TableSection.IdempotencyKeysByTime;

    public static bool IsIndex => true;

    public static ReadOnlySpan<byte> Of(byte[] item) => item.AsSpan(KeyItem.TimeOffset, KeyItem.KeyOffset - KeyItem.TimeOffset + item[0]);
}
