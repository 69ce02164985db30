namespace OrleansStore.Buckets.Map;

/// <summary>Uses the whole item as its key. Branches use it for their separators.</summary>
internal readonly struct WholeItem : IItemKey
{
    public static ReadOnlySpan<byte> Of(byte[] item) => item;
}
