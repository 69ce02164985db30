using System.Text;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Overloads that take keys and values as text, encoded as UTF-8: <c>await store.PutAsync("greeting", "hello")</c>.</summary>
/// <remarks>There is no implicit conversion from text to <see cref="StoreKey"/>, because <c>found ? key : null</c> would then convert null to a key.</remarks>
public static partial class TextKeyExtensions
{
    internal const string TextContentType = "text/plain; charset=utf-8";

    /// <inheritdoc cref="IStore.GetAsync"/>
    public static ValueTask<StoreItem?> GetAsync(this IStore store, string key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).GetAsync(StoreKey.FromText(key), options, cancellationToken);

    /// <summary>Watches one key.</summary>
    /// <inheritdoc cref="IStore.WatchAsync"/>
    public static IAsyncEnumerable<WatchEvent> WatchAsync(this IStore store, string key, CancellationToken cancellationToken = default) =>
        NotNull(store).WatchAsync(WatchRequest.ForKey(StoreKey.FromText(key)), cancellationToken);

    /// <summary>Watches all keys that begin with the UTF-8 bytes of a text.</summary>
    /// <inheritdoc cref="IStore.WatchAsync"/>
    public static IAsyncEnumerable<WatchEvent> WatchPrefixAsync(this IStore store, string prefix, CancellationToken cancellationToken = default) =>
        NotNull(store).WatchAsync(WatchRequest.ForRange(NamespaceId.Default, Encoding.UTF8.GetBytes(NotNull(prefix))), cancellationToken);

    /// <summary>Removes all records whose keys begin with the UTF-8 bytes of a text.</summary>
    /// <inheritdoc cref="IStore.DeletePrefixAsync"/>
    public static ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        this IStore store,
        string prefix,
        DeletePrefixOptions? options = null,
        CancellationToken cancellationToken = default) =>
        NotNull(store).DeletePrefixAsync(Encoding.UTF8.GetBytes(NotNull(prefix)), options, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store, string key, string value, WriteCondition condition = default, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.PutAsync(StoreKey.FromText(key), value, condition, options, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store, StoreKey key, string value, WriteCondition condition = default, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        NotNull(store).PutAsync(key, Encoding.UTF8.GetBytes(NotNull(value)), condition, TextContentType, options, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store,
        string key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition = default,
        string? contentType = null,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        NotNull(store).PutAsync(StoreKey.FromText(key), value, condition, contentType, options, cancellationToken);

    /// <inheritdoc cref="IStore.DeleteAsync"/>
    public static ValueTask<WriteOutcome> DeleteAsync(
        this IStore store, string key, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).DeleteAsync(StoreKey.FromText(key), condition, options, cancellationToken);

    /// <inheritdoc cref="StoreExtensions.IncrementAsync(IStore, StoreKey, long, long, long, WriteOptions?, CancellationToken)"/>
    public static ValueTask<WriteOutcome> IncrementAsync(
        this IStore store, string key, long by = 1, long min = long.MinValue, long max = long.MaxValue, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.IncrementAsync(StoreKey.FromText(key), by, min, max, options, cancellationToken);

    /// <inheritdoc cref="IStore{T}.GetAsync"/>
    public static ValueTask<StoreItem<T>?> GetAsync<T>(
        this IStore<T> store,
        string key,
        ReadOptions? options = null,
        CancellationToken cancellationToken = default) =>
        NotNull(store).GetAsync(StoreKey.FromText(key), options, cancellationToken);

    /// <inheritdoc cref="IStore{T}.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync<T>(
        this IStore<T> store, string key, T value, WriteCondition condition = default, WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        NotNull(store).PutAsync(StoreKey.FromText(key), value, condition, options, cancellationToken);

    /// <inheritdoc cref="IStore{T}.DeleteAsync"/>
    public static ValueTask<WriteOutcome> DeleteAsync<T>(
        this IStore<T> store, string key, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).DeleteAsync(StoreKey.FromText(key), condition, options, cancellationToken);

    /// <inheritdoc cref="IStore{T}.UpdateAsync"/>
    public static ValueTask<StoreItem<T>?> UpdateAsync<T>(
        this IStore<T> store, string key, Func<StoreItem<T>?, Change<T>> change, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).UpdateAsync(StoreKey.FromText(key), change, options, cancellationToken);

    /// <inheritdoc cref="NearCache.GetAsync"/>
    public static ValueTask<StoreItem?> GetAsync(
        this NearCache cache, string key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(cache).GetAsync(StoreKey.FromText(key), options, cancellationToken);

    /// <inheritdoc cref="IStore.GetOutcomeAsync"/>
    public static ValueTask<OutcomeResult> GetOutcomeAsync(
        this IStore store, string key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).GetOutcomeAsync(StoreKey.FromText(key), requestId, options, cancellationToken);

    /// <summary>Reads the records whose keys begin with a text, in key order. The options must not have a prefix of their own.</summary>
    /// <inheritdoc cref="IStore.ScanAsync"/>
    public static IAsyncEnumerable<StoreItem> ScanAsync(
        this IStore store, string prefix, ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).ScanAsync(WithPrefix(options, prefix), cancellationToken);

    /// <summary>Reads the records whose keys begin with a text, in key order. The options must not have a prefix of their own.</summary>
    /// <inheritdoc cref="IStore{T}.ScanAsync"/>
    public static IAsyncEnumerable<StoreItem<T>> ScanAsync<T>(
        this IStore<T> store, string prefix, ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(store).ScanAsync(WithPrefix(options, prefix), cancellationToken);

    /// <summary>Watches one key.</summary>
    /// <inheritdoc cref="IStore{T}.WatchAsync"/>
    public static IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(this IStore<T> store, string key, CancellationToken cancellationToken = default) =>
        NotNull(store).WatchAsync(WatchRequest.ForKey(key), cancellationToken);

    /// <summary>Watches all keys that begin with a text.</summary>
    /// <inheritdoc cref="IStore{T}.WatchAsync"/>
    public static IAsyncEnumerable<WatchEvent<T>> WatchPrefixAsync<T>(this IStore<T> store, string prefix, CancellationToken cancellationToken = default) =>
        NotNull(store).WatchAsync(WatchRequest.ForPrefix(prefix), cancellationToken);

    /// <inheritdoc cref="NearCache{T}.GetAsync"/>
    public static ValueTask<StoreItem<T>?> GetAsync<T>(
        this NearCache<T> cache, string key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        NotNull(cache).GetAsync(StoreKey.FromText(key), options, cancellationToken);

    /// <inheritdoc cref="NearCache.Invalidate"/>
    public static void Invalidate(this NearCache cache, string key) => NotNull(cache).Invalidate(StoreKey.FromText(key));

    internal static ScanOptions WithPrefix(ScanOptions? options, string prefix) => options is { Prefix.IsEmpty: false }
        ? throw new ArgumentException("The prefix is given twice, as an argument and in the options. Give only one of them.", nameof(options))
        : (options ?? new ScanOptions()) with { Prefix = Encoding.UTF8.GetBytes(NotNull(prefix)) };
}
