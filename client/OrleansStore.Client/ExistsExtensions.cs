using System.Runtime.CompilerServices;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Tests whether a record or a file exists.</summary>
public static class ExistsExtensions
{
    /// <summary>Returns whether a record exists. It costs as much as reading the record, but the value may be of any type.</summary>
    /// <exception cref="StoreException">The read was not served in time, or was refused.</exception>
    public static async ValueTask<bool> ExistsAsync(
        this IStore store, StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await NotNull(store).GetAsync(key, options, cancellationToken).ConfigureAwait(false) is not null;

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<bool> ExistsAsync(this IStore store, StoreKey key, CancellationToken cancellationToken) =>
        store.ExistsAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static async ValueTask<bool> ExistsAsync(
        this IStore store, string key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await NotNull(store).GetAsync(key, options, cancellationToken).ConfigureAwait(false) is not null;

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<bool> ExistsAsync(this IStore store, string key, CancellationToken cancellationToken) =>
        store.ExistsAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static async ValueTask<bool> ExistsAsync<T>(
        this IStore<T> store, StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await NotNull(store).Store.GetAsync(key, options, cancellationToken).ConfigureAwait(false) is not null;

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<bool> ExistsAsync<T>(this IStore<T> store, StoreKey key, CancellationToken cancellationToken) =>
        store.ExistsAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static async ValueTask<bool> ExistsAsync<T>(
        this IStore<T> store, string key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        await NotNull(store).Store.GetAsync(key, options, cancellationToken).ConfigureAwait(false) is not null;

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<bool> ExistsAsync<T>(this IStore<T> store, string key, CancellationToken cancellationToken) =>
        store.ExistsAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static async ValueTask<bool> ExistsAsync(this StoreTransaction transaction, StoreKey key, CancellationToken cancellationToken = default) =>
        await NotNull(transaction).GetAsync(key, cancellationToken).ConfigureAwait(false) is not null;

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static async ValueTask<bool> ExistsAsync(this StoreTransaction transaction, string key, CancellationToken cancellationToken = default) =>
        await NotNull(transaction).GetAsync(key, cancellationToken).ConfigureAwait(false) is not null;

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static ValueTask<bool> ExistsAsync<T>(this StoreTransaction<T> transaction, StoreKey key, CancellationToken cancellationToken = default) =>
        NotNull(transaction).Untyped.ExistsAsync(key, cancellationToken);

    /// <inheritdoc cref="ExistsAsync(IStore, StoreKey, ReadOptions?, CancellationToken)"/>
    public static ValueTask<bool> ExistsAsync<T>(this StoreTransaction<T> transaction, string key, CancellationToken cancellationToken = default) =>
        NotNull(transaction).Untyped.ExistsAsync(key, cancellationToken);

    /// <summary>Returns whether a file exists, without reading its content.</summary>
    /// <exception cref="StoreException">The read was not served in time, or was refused.</exception>
    public static async ValueTask<bool> ExistsAsync(this StoreFiles files, string path, CancellationToken cancellationToken = default) =>
        await NotNull(files).GetInfoAsync(path, options: null, cancellationToken).ConfigureAwait(false) is not null;
}
