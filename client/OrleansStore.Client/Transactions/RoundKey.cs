namespace OrleansStore.Client.Transactions;

/// <summary>A key, or prefix, that a round reads or writes.</summary>
/// <param name="Keyspace">The keyspace; null for the store's own.</param>
/// <param name="Key">The key.</param>
internal readonly record struct RoundKey(string? Keyspace, StoreKey Key)
{
    public bool IsUnder(RoundKey prefix) =>
        Keyspace == prefix.Keyspace && Key.Namespace == prefix.Key.Namespace && Key.Bytes.Span.StartsWith(prefix.Key.Bytes.Span);
}
