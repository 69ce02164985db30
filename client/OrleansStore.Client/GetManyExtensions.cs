using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Typed;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Reads many keys with one call.</summary>
public static class GetManyExtensions
{
    /// <summary>The maximum number of keys in one call.</summary>
    public const int MaxKeys = 10_000;

    private const int MaxConcurrentReads = 16;

    /// <summary>Reads the records of many keys. One request reads up to 256 of them.</summary>
    /// <remarks>Each key is read on its own, so the records need not be from one instant. For a consistent view, read them in a transaction.</remarks>
    /// <param name="store">The store.</param>
    /// <param name="keys">At most <see cref="MaxKeys"/> keys. A key may appear more than once.</param>
    /// <param name="options">The consistency and deadline of each read; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>One element for each key, in the order of the keys. An element is null if its key has no record.</returns>
    /// <exception cref="ArgumentException">There are too many keys, or one of them is invalid.</exception>
    /// <exception cref="StoreException">A read was refused or was not served before its deadline. There is no partial result.</exception>
    public static ValueTask<ImmutableArray<StoreItem?>> GetManyAsync(
        this IStore store, IEnumerable<StoreKey> keys, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        ReadAllAsync(NotNull(store), keys, options, static item => item, store.GetAsync, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    public static ValueTask<ImmutableArray<StoreItem<T>?>> GetManyAsync<T>(
        this IStore<T> store, IEnumerable<StoreKey> keys, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store) is TypedStore<T> typed
            ? ReadAllAsync(typed.Store, keys, options, typed.Read, store.GetAsync, cancellationToken)
            : ReadAllAsync(batching: null, keys, options, static _ => null, store.GetAsync, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<ImmutableArray<StoreItem?>> GetManyAsync(
        this IStore store, IEnumerable<string> keys, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        store.GetManyAsync(NotNull(keys).Select(StoreKey.FromText), options, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<ImmutableArray<StoreItem<T>?>> GetManyAsync<T>(
        this IStore<T> store, IEnumerable<string> keys, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        store.GetManyAsync(NotNull(keys).Select(StoreKey.FromText), options, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-2)]
    public static ValueTask<ImmutableArray<StoreItem?>> GetManyAsync(this IStore store, IEnumerable<StoreKey> keys, CancellationToken cancellationToken) =>
        store.GetManyAsync(keys, options: null, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-2)]
    public static ValueTask<ImmutableArray<StoreItem?>> GetManyAsync(this IStore store, IEnumerable<string> keys, CancellationToken cancellationToken) =>
        store.GetManyAsync(keys, options: null, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-2)]
    public static ValueTask<ImmutableArray<StoreItem<T>?>> GetManyAsync<T>(
        this IStore<T> store, IEnumerable<StoreKey> keys, CancellationToken cancellationToken) =>
        store.GetManyAsync(keys, options: null, cancellationToken);

    /// <inheritdoc cref="GetManyAsync(IStore, IEnumerable{StoreKey}, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-2)]
    public static ValueTask<ImmutableArray<StoreItem<T>?>> GetManyAsync<T>(
        this IStore<T> store, IEnumerable<string> keys, CancellationToken cancellationToken) =>
        store.GetManyAsync(keys, options: null, cancellationToken);

    private static async ValueTask<ImmutableArray<TItem>> ReadAllAsync<TItem>(
        IStore? batching, IEnumerable<StoreKey> keys, ReadOptions? options, Func<StoreItem?, TItem> convert,
        Func<StoreKey, ReadOptions?, CancellationToken, ValueTask<TItem>> read, CancellationToken cancellationToken)
    {
        ImmutableArray<StoreKey> wanted = [.. NotNull(keys).Take(MaxKeys + 1)];
        if (wanted.Length > MaxKeys)
        {
            throw new ArgumentException($"One call reads at most {MaxKeys} keys. Split the keys, or use a scan.", nameof(keys));
        }

        var batched = batching is IForwardingStore { Transport: { SupportsBatches: true } transport } && options?.Revision is null
            ? await transport.ExecuteAsync(new Request.GetBatch(wanted, options), cancellationToken).ConfigureAwait(false)
            : new BatchedRead[wanted.Length];
        var items = new TItem[wanted.Length];
        var parallelism = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentReads, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, wanted.Length, parallelism, async (index, stop) =>
            items[index] = batched[index].IsRead ? convert(batched[index].Item) : await read(wanted[index], options, stop).ConfigureAwait(false))
            .ConfigureAwait(false);
        return ImmutableCollectionsMarshal.AsImmutableArray(items);
    }
}
