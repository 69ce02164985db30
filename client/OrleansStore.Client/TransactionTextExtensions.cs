using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>The calls of <see cref="StoreTransaction"/> with keys as text.</summary>
public static class TransactionTextExtensions
{
    /// <inheritdoc cref="StoreTransaction.GetAsync"/>
    public static ValueTask<StoreItem?> GetAsync(this StoreTransaction transaction, string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return transaction.GetAsync(StoreKey.FromText(key), cancellationToken);
    }

    /// <inheritdoc cref="StoreTransaction.ListAsync"/>
    public static ValueTask<ImmutableArray<StoreItem>> ListAsync(this StoreTransaction transaction, string prefix, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return transaction.ListAsync(StoreKey.FromText(prefix), cancellationToken);
    }

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, string, string?)"/>
    public static void Put(this StoreTransaction transaction, string key, string value)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        transaction.Put(StoreKey.FromText(key), value);
    }

    /// <inheritdoc cref="StoreTransaction.Delete"/>
    public static void Delete(this StoreTransaction transaction, string key)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        transaction.Delete(StoreKey.FromText(key));
    }
}
