using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>The calls of <see cref="StoreTransaction"/> and <see cref="StoreTransaction{T}"/> with keys and values as UTF-8 text.</summary>
public static class TransactionTextExtensions
{
    /// <inheritdoc cref="StoreTransaction.GetAsync"/>
    public static ValueTask<StoreItem?> GetAsync(this StoreTransaction transaction, string key, CancellationToken cancellationToken = default) =>
        NotNull(transaction).GetAsync(StoreKey.FromText(key), cancellationToken);

    /// <summary>Reads the value of a record as UTF-8 text; null if there is no record.</summary>
    /// <inheritdoc cref="StoreTransaction.GetAsync"/>
    public static async ValueTask<string?> GetTextAsync(this StoreTransaction transaction, string key, CancellationToken cancellationToken = default) =>
        (await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false))?.GetText();

    /// <inheritdoc cref="StoreTransaction.Increment"/>
    public static void Increment(this StoreTransaction transaction, string key, long by = 1, long min = long.MinValue, long max = long.MaxValue) =>
        NotNull(transaction).Increment(StoreKey.FromText(key), by, min, max);

    /// <inheritdoc cref="StoreTransaction.ListAsync"/>
    public static ValueTask<ImmutableArray<StoreItem>> ListAsync(
        this StoreTransaction transaction, string prefix, CancellationToken cancellationToken = default) =>
        NotNull(transaction).ListAsync(StoreKey.FromText(prefix), cancellationToken);

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, string, string?)"/>
    public static void Put(this StoreTransaction transaction, string key, string value) =>
        NotNull(transaction).Put(StoreKey.FromText(key), value);

    /// <inheritdoc cref="StoreTransaction.Delete"/>
    public static void Delete(this StoreTransaction transaction, string key) =>
        NotNull(transaction).Delete(StoreKey.FromText(key));

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, string, string?)"/>
    public static void Put(this StoreTransaction transaction, string key, string value, string? contentType) =>
        NotNull(transaction).Put(StoreKey.FromText(key), value, contentType);

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, ReadOnlyMemory{byte}, string?, TimeSpan?)"/>
    [OverloadResolutionPriority(-1)]
    public static void Put(
        this StoreTransaction transaction, string key, ReadOnlyMemory<byte> value, string? contentType = null, TimeSpan? timeToLive = null) =>
        NotNull(transaction).Put(StoreKey.FromText(key), value, contentType, timeToLive);

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, ReadOnlyMemory{byte}, string?, TimeSpan?)"/>
    [OverloadResolutionPriority(-1)]
    public static void Put(this StoreTransaction transaction, string key, string value, TimeSpan timeToLive) =>
        transaction.Put(StoreKey.FromText(key), value, timeToLive);

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, ReadOnlyMemory{byte}, string?, TimeSpan?)"/>
    [OverloadResolutionPriority(-1)]
    public static void Put(this StoreTransaction transaction, StoreKey key, string value, TimeSpan timeToLive) =>
        NotNull(transaction).Put(key, Encoding.UTF8.GetBytes(value), TextKeyExtensions.TextContentType, timeToLive);

    /// <inheritdoc cref="StoreTransaction.UpdateAsync"/>
    public static ValueTask UpdateAsync(
        this StoreTransaction transaction, string key, ReadOnlyMemory<byte> value, string? contentType = null, CancellationToken cancellationToken = default) =>
        NotNull(transaction).UpdateAsync(StoreKey.FromText(key), value, contentType, cancellationToken);

    /// <inheritdoc cref="StoreTransaction.UpdateAsync"/>
    public static ValueTask UpdateAsync(this StoreTransaction transaction, string key, string value, CancellationToken cancellationToken = default) =>
        transaction.UpdateAsync(StoreKey.FromText(key), value, cancellationToken);

    /// <inheritdoc cref="StoreTransaction.UpdateAsync"/>
    public static ValueTask UpdateAsync(this StoreTransaction transaction, StoreKey key, string value, CancellationToken cancellationToken = default)
    {
        return NotNull(transaction).Track(WriteAsync());

        async ValueTask WriteAsync()
        {
            var isNew = await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false) is null;
            var contentType = isNew ? TextKeyExtensions.TextContentType : null;
            await transaction.UpdateAsync(key, Encoding.UTF8.GetBytes(value), contentType, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="StoreTransaction{T}.GetAsync"/>
    public static ValueTask<StoreItem<T>?> GetAsync<T>(this StoreTransaction<T> transaction, string key, CancellationToken cancellationToken = default) =>
        NotNull(transaction).GetAsync(StoreKey.FromText(key), cancellationToken);

    /// <inheritdoc cref="StoreTransaction{T}.ListAsync"/>
    public static ValueTask<ImmutableArray<StoreItem<T>>> ListAsync<T>(
        this StoreTransaction<T> transaction, string prefix, CancellationToken cancellationToken = default) =>
        NotNull(transaction).ListAsync(StoreKey.FromText(prefix), cancellationToken);

    /// <inheritdoc cref="StoreTransaction{T}.Put"/>
    public static void Put<T>(this StoreTransaction<T> transaction, string key, T value, TimeSpan? timeToLive = null) =>
        NotNull(transaction).Put(StoreKey.FromText(key), value, timeToLive);

    /// <inheritdoc cref="StoreTransaction{T}.UpdateAsync"/>
    public static ValueTask UpdateAsync<T>(this StoreTransaction<T> transaction, string key, T value, CancellationToken cancellationToken = default) =>
        NotNull(transaction).UpdateAsync(StoreKey.FromText(key), value, cancellationToken);

    /// <inheritdoc cref="StoreTransaction{T}.Delete"/>
    public static void Delete<T>(this StoreTransaction<T> transaction, string key) => NotNull(transaction).Delete(StoreKey.FromText(key));
}
